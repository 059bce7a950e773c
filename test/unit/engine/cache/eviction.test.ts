import { expect } from 'chai';
import type { CacheStore } from '../../../../src/engine/cache/stores/cache-store.js';
import { cacheKeyOf } from '../../../../src/engine/cache/stores/cache-key.js';
import { CacheHarness } from '../../../support/engine/cache-harness.js';
import { bodyOf, expected, found, store, storedOf } from '../../../support/engine/cache-store-contract.js';
import { privateStore } from '../../../support/engine/private-store.js';
import { seededRandom } from '../../../support/seeded-random.js';

describe('eviction', () => {
  const KEPT = 20;
  /** Room for about a hundred objects of 1 KB. */
  const create = (): CacheStore => privateStore({ maxSizeBytes: 180_000, maxObjectBytes: 100_000 });
  const put = (target: CacheStore, key: string): void => {
    store(target, key, { response: storedOf(key, 1024), body: 'x'.repeat(1024) });
  };
  const use = (target: CacheStore, key: string): boolean => {
    const [stored] = target.lookup(cacheKeyOf(key));
    if (stored) target.lease(stored);
    return stored !== undefined;
  };

  it('keeps what is used while a scan passes', () => {
    const target = create();
    for (let i = 0; i < KEPT; i++) put(target, `hot${i}`);
    for (let i = 0; i < 2_000; i++) {
      use(target, `hot${i % KEPT}`);
      put(target, `scan${i}`);
    }
    const kept = Array.from({ length: KEPT }, (_, i) => use(target, `hot${i}`)).filter(Boolean);
    expect(kept.length).to.equal(KEPT);
  });

  for (const isLengthKnown of [true, false])
    it(`moves popular objects out of the way of large bodies of ${isLengthKnown ? '' : 'un'}known length`, async () => {
      const target = privateStore({ maxSizeBytes: 4_000_000, maxObjectBytes: 500_000 });
      const popular = Array.from({ length: 100 }, (_, i) => `hot${i}`);
      for (const key of popular) {
        store(target, key, { response: storedOf(key, 10_000, { tags: ['hot'] }), body: key.padEnd(10_000) });
        store(target, `once-${key}`, { response: storedOf(key, 20_000), body: 'x'.repeat(20_000) });
        expect(bodyOf(target, target.lookup(cacheKeyOf(key))[0])).to.equal(key.padEnd(10_000));
      }
      for (let i = 0; i < 20; i++) {
        const writer = target.begin(cacheKeyOf(`large${i}`), expected(isLengthKnown ? 400_000 : undefined));
        for (let part = 0; part < 40; part++) writer?.write(Buffer.alloc(10_000));
        expect(writer?.commit(storedOf('large', 400_000))?.response.length).to.equal(400_000);
      }
      const bodies = popular.map((key) => bodyOf(target, target.lookup(cacheKeyOf(key))[0])?.trimEnd());
      expect(bodies).to.deep.equal(popular);
      expect(await target.purge({ by: 'tag', value: 'hot', isSoft: false, atMs: Infinity })).to.equal(100);
    });

  for (const range of [undefined, 'bytes=0-'])
    it(`keeps popular pages while files are downloaded once${range ? ', in slices' : ''}`, () => {
      const cache = privateStore({ maxSizeBytes: 8_000_000, maxObjectBytes: 300_000 });
      const harness = new CacheHarness({ stores: new Map([['default', cache]]) });
      const headers = { 'cache-control': 'max-age=60', etag: '"1"' };
      const pages = Array.from({ length: 20 }, (_, i) => ({ target: `/page${i}` }));
      for (const page of [...pages, ...pages])
        harness.sendRequest(page, { headers, body: 'p'.repeat(20_000) });
      const body = 'x'.repeat(range ? 600_000 : 300_000);
      const part = { status: 206, headers: { ...headers, 'content-range': 'bytes 0-599999/600000' }, body };
      for (let i = 0; i < 80; i++) {
        const request = { target: `/file${i}`, headers: range ? { range } : {} };
        expect(harness.sendRequest(request, range ? part : { headers, body }).body.length).to.equal(
          body.length,
        );
      }
      expect(cache.statistics.evictions).to.be.above(40);
      expect(pages.filter((page) => harness.send(page).ended).length).to.equal(pages.length);
    });

  it('stores small bodies while stalled large ones have taken their share', () => {
    const target = privateStore({ maxSizeBytes: 4_000_000, maxObjectBytes: 500_000 });
    let stalled = 0;
    while (target.begin(cacheKeyOf(`large${stalled}`), expected(30_000))) stalled++;
    expect(stalled).to.be.above(50);
    const pages = Array.from({ length: 10 }, (_, i) => target.begin(cacheKeyOf(`p${i}`), expected(20_000)));
    expect(pages).not.to.include(undefined);
  });

  it('gives a key that comes back a better position', () => {
    const target = create();
    for (let i = 0; i < 200; i++) put(target, `once${i}`);
    expect(use(target, 'once0')).to.equal(false);
    put(target, 'once0');
    for (let i = 200; i < 280; i++) put(target, `once${i}`);
    expect(use(target, 'once0')).to.equal(true);
  });

  it('bounds the variants of one key', () => {
    const target = create();
    for (let i = 0; i < 40; i++) {
      const response = storedOf('k', 1, { selectors: [{ name: 'user-agent', value: String(i) }] });
      store(target, 'k', { response, body: 'x' });
    }
    const values = found(target, 'k').map(({ selectors }) => selectors[0]?.value);
    expect(values.length).to.equal(32);
    expect(values[0]).to.equal('39');
  });

  it('lets bodies being written take half of it at most', () => {
    const target = create();
    put(target, 'a');
    expect(target.begin(cacheKeyOf('b'), expected(60_000))).to.not.equal(undefined);
    expect(target.begin(cacheKeyOf('c'), expected(50_000))).to.equal(undefined);
    expect(use(target, 'a')).to.equal(true);
  });
});

describe('content that is requested again and again', () => {
  const CAPACITY = 1_600_000;
  const BYTES = 10_000;
  const create = (): CacheStore => privateStore({ maxSizeBytes: 2_000_000, maxObjectBytes: 100_000 });
  const keysOf = (name: string, share: number, bytes = BYTES): string[] =>
    Array.from({ length: (share * CAPACITY) / bytes }, (_, index) => `${name}-${index}`);

  /** Requests each key, and returns the share of hits. */
  function request(target: CacheStore, keys: readonly string[], bytes = BYTES): number {
    const hits = keys.filter((key) => {
      if (bodyOf(target, target.lookup(cacheKeyOf(key))[0]) !== undefined) return true;
      store(target, key, { response: storedOf(key, bytes), body: 'x'.repeat(bytes) });
      return false;
    });
    return hits.length / keys.length;
  }

  function filled(bytes: number, uses: number): CacheStore {
    const target = create();
    for (const key of keysOf('old', 1.3, bytes)) request(target, [key, key], bytes);
    for (let use = 0; use < uses; use++) request(target, keysOf('old', 1.3, bytes).reverse(), bytes);
    return target;
  }

  const random = seededRandom(1);
  const orders: Record<string, (keys: string[]) => string[]> = {
    'the same order': (keys) => keys,
    'alternating order': (keys) => keys.reverse(),
    'random order': (keys) => keys.sort(() => random() - 0.5),
  };
  for (const [name, reorder] of Object.entries(orders))
    it(`replaces unused content in ${name}`, () => {
      for (const [oldBytes, oldUses] of [
        [80_000, 0],
        [80_000, 4],
        [5_000, 4],
      ] as const)
        for (const share of [0.2, 0.4, 0.8]) {
          const [target, keys] = [filled(oldBytes, oldUses), keysOf('new', share)];
          const ratios = [1, 2, 3, 4, 5].map(() => request(target, reorder(keys)));
          expect(ratios.at(-1), `${share} after ${oldBytes} bytes: ${ratios.join()}`).to.be.above(0.9);
        }
    });

  it('does so between scans, and stays when it is revalidated', () => {
    const [target, keys] = [filled(80_000, 0), keysOf('new', 0.4)];
    const ratios = [1, 2, 3, 4, 5, 6].map((round) => {
      const ratio = request(target, keys);
      for (const stored of keys.flatMap((key) => target.lookup(cacheKeyOf(key))))
        target.replace(stored, stored.response, target.moment);
      request(target, keysOf(`scan${round}`, 1.5));
      return ratio;
    });
    expect(Math.min(...ratios.slice(3)), ratios.join()).to.be.above(0.9);
  });

  it('is not displaced by a crawler that reads twice through an archive larger than the cache', () => {
    const [target, popular, crawl] = [create(), keysOf('hot', 0.5), keysOf('crawl', 1.5)];
    request(target, [...popular, ...popular, ...crawl, ...crawl]);
    expect(request(target, popular)).to.be.above(0.9);
  });

  it('is not displaced by a crawler that repeats a loop of three times the cache', () => {
    const [target, popular, crawl] = [create(), keysOf('hot', 0.7), keysOf('crawl', 3)];
    request(target, [...popular, ...popular]);
    for (let round = 0; round < 4; round++) {
      request(target, crawl);
      expect(request(target, popular)).to.equal(1);
    }
  });
});
