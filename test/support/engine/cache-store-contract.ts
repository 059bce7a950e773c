import { expect } from 'chai';
import { restoredTerms } from '../../../src/engine/cache/sharing/restored-terms.js';
import { cacheKeyOf } from '../../../src/engine/cache/stores/cache-key.js';
import type {
  BodyWriter,
  CacheStore,
  ExpectedBody,
  StoredEntry,
  StoredObject,
} from '../../../src/engine/cache/stores/cache-store.js';
import type { Purge } from '../../../src/engine/cache/stores/purge.js';
import type { StoredResponse } from '../../../src/engine/cache/stored-response.js';

/** A fresh 200 without fields. */
export function storedOf(path: string, length: number, rest: Partial<StoredResponse> = {}): StoredResponse {
  return {
    uri: `http://a.test/${path}`,
    status: 200,
    fields: [],
    length,
    terms: restoredTerms({
      lifetimeMs: 60_000,
      alwaysValidate: false,
      mustRevalidate: false,
      staleWhileRevalidateMs: 0,
      staleIfErrorMs: 0,
      negative: false,
      withheld: [],
      isAnonymous: false,
      isCookieless: false,
    }),
    ageAtArrivalMs: 0,
    arrivedAtMs: 0,
    dateMs: 0,
    etag: undefined,
    lastModified: undefined,
    tags: [],
    namespace: 'shop',
    selectors: [],
    ...rest,
  };
}

export function expected(length: number | undefined): ExpectedBody {
  return { length, since: 0 };
}

/** Stores a body in one run; undefined when there is no room. */
export function store(
  target: CacheStore,
  key: string,
  { response, body }: { readonly response: StoredResponse; readonly body: string },
): StoredObject | undefined {
  const writer = target.begin(cacheKeyOf(key), expected(Buffer.byteLength(body)));
  return writer?.write(Buffer.from(body)) ? writer.commit(response) : undefined;
}

/** The descriptions of everything stored under a key. */
export function found(target: CacheStore, key: string): readonly StoredResponse[] {
  return target.lookup(cacheKeyOf(key)).map(({ response }) => response);
}

/** Reads a body as a hit does. */
export function bodyOf(target: CacheStore, object: StoredObject | undefined): string | undefined {
  const body = object && target.lease(object);
  if (!body) return undefined;
  const text = body.toString('latin1');
  target.release(object, body);
  return text;
}

const varying = (value: string): Partial<StoredResponse> => ({ selectors: [{ name: 'accept', value }] });

export interface StoreSize {
  readonly maxSizeBytes: number;
  readonly maxObjectBytes: number;
}

/** The contract of every object cache store, regardless of its second tier. */
export function describeCacheStore(
  name: string,
  create: (options: StoreSize) => CacheStore | Promise<CacheStore>,
): void {
  describe(`cache store contract: ${name}`, () => {
    const MAX_OBJECT = 64 * 1024;
    const K = cacheKeyOf('k');
    const open = async (maxSizeBytes = 1024 * 1024): Promise<CacheStore> =>
      create({ maxSizeBytes, maxObjectBytes: MAX_OBJECT });

    it('gives back what was stored, newest variant first, and the same objects each time', async () => {
      const target = await open();
      const a = storedOf('k', 1, varying('a'));
      const b = storedOf('k', 2, varying('b'));
      store(target, 'k', { response: a, body: 'A' });
      store(target, 'k', { response: b, body: 'BB' });
      expect(found(target, 'k')).to.deep.equal([b, a]);
      expect(target.lookup(K).map((object) => bodyOf(target, object))).to.deep.equal(['BB', 'A']);
      const [again] = target.lookup(K);
      expect(target.lookup(K)[0]).to.equal(again);
      expect(target.lookup(K)[0]?.response).to.equal(again?.response);
      expect(found(target, 'other')).to.deep.equal([]);
      expect(target.statistics.objects).to.equal(2);
    });

    it('replaces the same variant', async () => {
      const target = await open();
      const first = store(target, 'k', { response: storedOf('k', 1), body: '1' });
      const second = store(target, 'k', { response: storedOf('k', 1), body: '2' });
      expect(target.lookup(K).length).to.equal(1);
      expect(bodyOf(target, second)).to.equal('2');
      expect(bodyOf(target, first)).to.equal(undefined);
    });

    it('shows nothing before it is whole, and nothing that is not', async () => {
      const target = await open();
      const known = target.begin(K, expected(4));
      known?.write(Buffer.from('ab'));
      expect(found(target, 'k')).to.deep.equal([]);
      expect(known?.commit(storedOf('k', 4)), 'fewer bytes than announced').to.equal(undefined);
      expect(found(target, 'k')).to.deep.equal([]);
      const unknown = target.begin(K, expected(undefined));
      unknown?.write(Buffer.from('ab'));
      unknown?.write(Buffer.from('cd'));
      unknown?.commit(storedOf('k', 4));
      expect(bodyOf(target, target.lookup(K)[0])).to.equal('abcd');
      const discarded = target.begin(cacheKeyOf('d'), expected(1));
      discarded?.write(Buffer.from('x'));
      discarded?.discard();
      expect(discarded?.commit(storedOf('d', 1))).to.equal(undefined);
      expect(found(target, 'd')).to.deep.equal([]);
      expect(discarded?.write(Buffer.from('x'))).to.equal(false);
    });

    it('copies what it is given', async () => {
      const target = await open();
      const bytes = Buffer.from('abc');
      for (const length of [3, undefined]) {
        const writer = target.begin(K, expected(length));
        writer?.write(bytes);
        bytes.fill('x');
        expect(bodyOf(target, writer?.commit(storedOf('k', 3)))).to.equal('abc');
        bytes.write('abc');
      }
    });

    it('takes empty bodies', async () => {
      const target = await open();
      for (const length of [0, undefined]) {
        const key = `e${length ?? ''}`;
        target.begin(cacheKeyOf(key), expected(length))?.commit(storedOf(key, 0));
        expect(bodyOf(target, target.lookup(cacheKeyOf(key))[0])).to.equal('');
      }
    });

    it('refuses objects that are too large, at once or on the way', async () => {
      const target = await open();
      expect(target.begin(K, expected(MAX_OBJECT + 1))).to.equal(undefined);
      const writer = target.begin(K, expected(undefined));
      expect(writer?.write(Buffer.alloc(MAX_OBJECT))).to.equal(true);
      expect(writer?.write(Buffer.alloc(1))).to.equal(false);
      writer?.commit(storedOf('k', MAX_OBJECT + 1));
      expect(found(target, 'k')).to.deep.equal([]);
      expect(target.statistics.bytes, 'nothing is left behind').to.equal(0);
      const lying = target.begin(K, expected(1));
      expect(lying?.write(Buffer.alloc(2))).to.equal(false);
    });

    it('renews a description and keeps its body', async () => {
      const target = await open();
      const old = store(target, 'k', { response: storedOf('k', 1), body: '1' });
      if (!old) throw new Error('there is no room');
      const next = { ...old.response, arrivedAtMs: 5 };
      const renewed = target.replace(old, next, target.moment);
      expect(renewed?.response).to.deep.equal(next);
      expect(found(target, 'k')).to.deep.equal([next]);
      expect(bodyOf(target, renewed)).to.equal('1');
      expect(bodyOf(target, old)).to.equal(undefined);
      expect(target.replace(old, next, target.moment)).to.equal(undefined);
    });

    it('forgets single variants', async () => {
      const target = await open();
      const a = store(target, 'k', { response: storedOf('k', 1, varying('a')), body: '1' });
      const b = storedOf('k', 1, varying('b'));
      store(target, 'k', { response: b, body: '2' });
      if (!a) throw new Error('there is no room');
      target.remove(a);
      target.remove(a);
      expect(found(target, 'k')).to.deep.equal([b]);
      expect(target.statistics.objects).to.equal(1);
    });

    describe('purges', () => {
      const uris = {
        a1: 'http://a.test/shop/1',
        a2: 'http://a.test/shop/2',
        a3: 'http://a.test/',
        b1: 'https://b.test:81/1',
      };
      const hard = { isSoft: false, atMs: 10 };
      const purged = async (purge: Purge): Promise<string[]> => {
        const target = await open();
        for (const [key, uri] of Object.entries(uris)) {
          const tags = key === 'a3' ? [] : ['all', key];
          const namespace = key.slice(0, 1);
          for (const value of ['x', 'y']) {
            const response = storedOf(key, 1, { ...varying(value), uri, tags, namespace, arrivedAtMs: 10 });
            store(target, key, { response, body: '1' });
          }
        }
        const count = await target.purge(purge);
        const gone = Object.keys(uris).filter((key) => found(target, key).length === 0);
        expect(count).to.equal(2 * gone.length);
        expect(target.statistics.objects).to.equal(2 * (4 - gone.length));
        return gone;
      };

      it('by URI, prefix, host and tag, all variants, and everything', async () => {
        const { a1 } = uris;
        expect(await purged({ ...hard, by: 'uri', value: a1 })).to.deep.equal(['a1']);
        expect(await purged({ ...hard, by: 'uri', value: 'http://nobody.test/' })).to.deep.equal([]);
        expect(await purged({ ...hard, by: 'prefix', value: 'http://a.test/shop' })).to.deep.equal([
          'a1',
          'a2',
        ]);
        expect(await purged({ ...hard, by: 'host', value: 'A.test' })).to.deep.equal(['a1', 'a2', 'a3']);
        expect(await purged({ ...hard, by: 'tag', value: 'all' })).to.deep.equal(['a1', 'a2', 'b1']);
        expect(await purged({ ...hard, by: 'tag', value: 'b1' })).to.deep.equal(['b1']);
        expect(await purged({ ...hard, by: 'everything' })).to.deep.equal(['a1', 'a2', 'a3', 'b1']);
      });

      it('by host on all ports, or on the one that is named', async () => {
        expect(await purged({ ...hard, by: 'host', value: 'b.test' })).to.deep.equal(['b1']);
        expect(await purged({ ...hard, by: 'host', value: 'b.test:81' })).to.deep.equal(['b1']);
        expect(await purged({ ...hard, by: 'host', value: 'b.test:8' })).to.deep.equal([]);
        expect(await purged({ ...hard, by: 'host', value: 'b.tes' })).to.deep.equal([]);
      });

      it('nothing that routes of another namespace have fetched', async () => {
        expect(await purged({ ...hard, by: 'tag', value: 'all', namespace: 'b' })).to.deep.equal(['b1']);
        expect(await purged({ ...hard, by: 'uri', value: uris.a1, namespace: 'b' })).to.deep.equal([]);
        expect(await purged({ ...hard, by: 'everything', namespace: 'b' })).to.deep.equal(['b1']);
      });

      it('nothing that arrived later', async () => {
        expect(await purged({ isSoft: false, atMs: 9, by: 'everything' })).to.deep.equal([]);
      });

      it('softly: what is meant is stale from then on', async () => {
        const target = await open();
        const tagged = { tags: ['t'], arrivedAtMs: 10 };
        store(target, 'k', { response: storedOf('k', 1, tagged), body: '1' });
        expect(await target.purge({ isSoft: true, atMs: 15, by: 'tag', value: 't' })).to.equal(1);
        expect(found(target, 'k').map(({ terms }) => terms.lifetimeMs)).to.deep.equal([5]);
        expect(bodyOf(target, target.lookup(K)[0])).to.equal('1');
        expect(await target.purge({ isSoft: true, atMs: 16, by: 'everything' }), 'stale already').to.equal(0);
        expect(await target.purge({ isSoft: false, atMs: 16, by: 'tag', value: 't' })).to.equal(1);
      });

      it('thousands of objects, with turns for others between them', async () => {
        const target = await open(8 * 1024 * 1024);
        for (let i = 0; i < 3_000; i++) store(target, `k${i}`, { response: storedOf('k', 1), body: '1' });
        const purge = target.purge({ ...hard, by: 'everything' });
        expect(target.statistics.objects, 'while others have their turn').to.be.within(1, 2_999);
        expect(await purge).to.equal(3_000);
        expect(target.statistics.objects).to.equal(0);
      });
    });

    it('renews nothing by a response from before a purge that may mean it', async () => {
      const target = await open(8 * 1024 * 1024);
      const since = target.moment;
      for (let i = 0; i < 500; i++) store(target, `k${i}`, { response: storedOf('k', 1), body: '1' });
      const purge = target.purge({ by: 'everything', isSoft: false, atMs: 0 });
      // Some are still there while others have their turn.
      const left = Array.from({ length: 500 }, (_, i) => target.lookup(cacheKeyOf(`k${i}`))).flat();
      expect(left).to.not.have.length(0);
      for (const old of left) {
        expect(target.replace(old, { ...old.response, arrivedAtMs: 9 }, since)).to.equal(undefined);
      }
      await purge;
      expect(target.statistics.objects).to.equal(0);
    });

    it('tells what it has, and how often it was used', async () => {
      const target = await open();
      const about = { uri: 'http://a.test/x', namespace: 'shop', arrivedAtMs: 7 };
      const first = store(target, 'k', {
        response: storedOf('k', 5, { ...about, ...varying('a') }),
        body: '12345',
      });
      store(target, 'other', { response: storedOf('other', 1), body: '1' });
      for (let i = 0; i < 5; i++) bodyOf(target, first);
      if (first) target.replace(first, { ...first.response, arrivedAtMs: 9 }, target.moment);
      const entries: StoredEntry[] = [];
      await target.survey((entry) => entries.push(entry));
      expect(entries).to.have.length(2);
      const published = entries.find(({ uri }) => uri === about.uri);
      expect(published).to.include({ ...about, arrivedAtMs: 9, hits: 5 });
      expect(published?.bytes).to.be.greaterThan(5);
      expect(target.variantsOf(about.uri).map(({ arrivedAtMs }) => arrivedAtMs)).to.deep.equal([9]);
      expect(target.variantsOf('http://a.test/nothing')).to.deep.equal([]);
    });

    it('stores nothing that was fetched before it was purged', async () => {
      const target = await open();
      const begin = (since: number): BodyWriter | undefined => target.begin(K, { length: 0, since });
      const [uri, before] = ['http://a.test/k', target.moment];
      const writers = [begin(before), begin(before)];
      const purges = [target.purge({ by: 'uri', value: uri, isSoft: false, atMs: 0 })];
      expect(writers[0]?.commit(storedOf('k', 0)), 'by its URI').to.equal(undefined);
      expect(writers[1]?.commit(storedOf('other', 0)), 'another one').to.not.equal(undefined);
      const since = target.moment;
      expect(begin(since)?.commit(storedOf('k', 0)), 'asked for since').to.not.equal(undefined);
      const [late, unrelated] = [begin(since), begin(since)];
      purges.push(target.purge({ by: 'tag', value: 'x', isSoft: false, atMs: 0 }));
      expect(late?.commit(storedOf('k', 0, { tags: ['x'] })), 'by its tag').to.equal(undefined);
      expect(unrelated?.commit(storedOf('k', 0, { tags: ['y'] })), 'another tag').to.not.equal(undefined);
      await Promise.all(purges);
    });

    it('never takes more than its budget, whatever happens', async () => {
      const budget = 200_000;
      const target = await open(budget);
      let seed = 42;
      const random = (below: number): number => {
        seed = (seed * 1_103_515_245 + 12_345) % 2 ** 31;
        return seed % below;
      };
      const writers: { key: string; length: number; writer: BodyWriter }[] = [];
      const begin = (key: string, isKnown: boolean): void => {
        const length = random(30_000);
        const writer = target.begin(cacheKeyOf(key), expected(isKnown ? length : undefined));
        if (writer?.write(Buffer.alloc(length))) writers.push({ key, length, writer });
      };
      const actions: ((key: string) => void)[] = [
        (key) => {
          begin(key, true);
        },
        (key) => {
          begin(key, false);
        },
        (key) => {
          for (const object of target.lookup(cacheKeyOf(key))) bodyOf(target, object);
        },
        () => {
          for (const { writer } of writers.splice(random(writers.length + 1), 1)) writer.discard();
        },
        () => {
          const ending = writers.splice(random(writers.length + 1), 1);
          for (const { key, length, writer } of ending) writer.commit(storedOf(key, length));
        },
      ];
      for (let i = 0; i < 3_000; i++) {
        actions[random(actions.length)]?.(`k${random(400)}`);
        expect(target.statistics.bytes).to.be.within(0, budget);
      }
      expect(target.statistics.evictions).to.be.greaterThan(10);
      for (const { writer } of writers) writer.discard();
      const purges = Array.from({ length: 400 }, (_, i) =>
        target.purge({ by: 'uri', value: `http://a.test/k${i}`, isSoft: false, atMs: 0 }),
      );
      expect(target.statistics).to.include({ objects: 0, bytes: 0 });
      await Promise.all(purges);
    });
  });
}
