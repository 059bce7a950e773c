import { setImmediate as nextTurn } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect } from 'chai';
import * as fc from 'fast-check';
import { cacheKeyOf } from '../../../../src/engine/cache/stores/cache-key.js';
import type { BodyWriter, StoredObject } from '../../../../src/engine/cache/stores/cache-store.js';
import { createStoreMemory } from '../../../../src/engine/cache/stores/shared/create-store-memory.js';
import { GuardedIndex } from '../../../../src/engine/cache/stores/shared/guarded-index.js';
import { SharedStore } from '../../../../src/engine/cache/stores/shared/shared-store.js';
import {
  FREE_SLOT,
  LOCK,
  OBJECTS,
  PENDING_UNITS,
  QUEUES,
  StoreMemory,
  USED_UNITS,
} from '../../../../src/engine/cache/stores/shared/store-memory.js';
import { REFERENCE_BYTES } from '../../../../src/engine/cache/tiers/files/body-reference.js';
import {
  bodyOf,
  describeCacheStore,
  expected,
  store,
  storedOf,
} from '../../../support/engine/cache-store-contract.js';
import { seededRandom } from '../../../support/seeded-random.js';

function memoryOf(bytes: number, threads = 1): SharedArrayBuffer {
  const memory = createStoreMemory(bytes, threads);
  if (!memory) throw new Error('no shared memory');
  return memory;
}

describeCacheStore(
  'shared',
  ({ maxSizeBytes, maxObjectBytes }) =>
    new SharedStore({ memory: memoryOf(maxSizeBytes), thread: 0, maxObjectBytes }),
);

const THREADS = 3;
const MAX_OBJECT = 40_000;

interface Writing {
  readonly thread: number;
  readonly key: string;
  readonly fill: number;
  readonly writer: BodyWriter;
  length: number;
}

interface Reading {
  readonly thread: number;
  readonly object: StoredObject;
  readonly body: Buffer;
}

/** Threads that use one store by turns; every body consists of one byte that its description names as the status. */
class Threads {
  readonly memory = memoryOf(300_000, THREADS);
  readonly stores = Array.from({ length: THREADS }, (_, thread) => this.#create(thread));
  readonly writing: Writing[] = [];
  readonly reading: Reading[] = [];
  #fill = 0;

  #create(thread: number): SharedStore {
    return new SharedStore({ memory: this.memory, thread, maxObjectBytes: MAX_OBJECT });
  }

  begin(thread: number, key: string, length: number | undefined): void {
    const writer = this.stores[thread]!.begin(cacheKeyOf(key), { ...expected(length), placement: 'either' });
    this.#fill = (this.#fill + 1) % 256;
    if (writer) this.writing.push({ thread, key, writer, fill: this.#fill, length: 0 });
  }

  write(at: number, bytes: number): void {
    const writing = this.writing[at % this.writing.length];
    if (!writing) return;
    if (writing.writer.write(Buffer.alloc(bytes, writing.fill))) writing.length += bytes;
    else this.writing.splice(this.writing.indexOf(writing), 1);
  }

  end(at: number, isWhole: boolean): void {
    const [writing] = this.writing.splice(at % Math.max(1, this.writing.length), 1);
    if (!writing) return;
    const { key, length, fill, writer } = writing;
    const selectors = [{ name: 'accept', value: String(fill % 3) }];
    if (isWhole) writer.commit(storedOf(key, length, { status: fill, selectors }));
    else writer.discard();
  }

  read(thread: number, key: string): void {
    const [object] = this.stores[thread]!.lookup(cacheKeyOf(key));
    const body = object && this.stores[thread]!.lease(object);
    if (body) this.reading.push({ thread, object, body });
  }

  release(at: number): void {
    const [reading] = this.reading.splice(at % Math.max(1, this.reading.length), 1);
    if (reading) this.stores[reading.thread]!.release(reading.object);
  }

  renew(thread: number, key: string): void {
    const target = this.stores[thread]!;
    for (const object of target.lookup(cacheKeyOf(key)))
      target.replace(
        object,
        { ...object.response, arrivedAtMs: 1, fields: ['x', 'y'.repeat(this.#fill)] },
        target.moment,
      );
  }

  /** The reference consists of the same byte as the body. */
  move(thread: number, key: string): void {
    const target = this.stores[thread]!;
    for (const object of target.lookup(cacheKeyOf(key)))
      target.moveToDisk(object, Buffer.alloc(REFERENCE_BYTES, object.response.status));
  }

  purge(thread: number, key: string, isSoft: boolean): void {
    void this.stores[thread]!.purge({ by: 'uri', value: `http://a.test/${key}`, isSoft, atMs: 1 });
  }

  /** The thread ends in the middle of what it does, and another one replaces it. */
  die(thread: number, holdsLock: boolean): void {
    if (holdsLock) this.#leaveHalfDone(thread);
    for (const list of [this.writing, this.reading]) {
      for (const each of list.filter((one) => one.thread === thread)) {
        const at = (list as unknown[]).indexOf(each);
        list.splice(at, 1);
      }
    }
    expect(new GuardedIndex(new StoreMemory(this.memory), (thread + 1) % THREADS).forget(thread)).to.equal(
      true,
    );
    this.stores[thread] = this.#create(thread);
  }

  /** With the lock in hand, and no list that is right. */
  #leaveHalfDone(thread: number): void {
    const { header, keyHeads, uriHeads, spaces } = new StoreMemory(this.memory);
    header.store(LOCK, thread + 1);
    for (const cell of [OBJECTS, FREE_SLOT, USED_UNITS, PENDING_UNITS, QUEUES]) header.set(cell, 1);
    for (const heads of [keyHeads, uriHeads, spaces]) heads.fill(1);
  }

  check(): void {
    for (const { object, body } of this.reading) expectBody(object, body);
    expect(this.stores[0]!.statistics.bytes).to.be.within(0, this.memory.byteLength);
  }

  /** All that is left is what is found, and it is as it was written. */
  finish(keys: readonly string[]): void {
    while (this.writing.length > 0) this.end(0, true);
    while (this.reading.length > 0) this.release(0);
    const seen = this.stores.map((target) =>
      keys.map((key) =>
        target.lookup(cacheKeyOf(key)).map((object) => {
          const body = target.lease(object)!;
          expectBody(object, body);
          target.release(object);
          return object.response;
        }),
      ),
    );
    for (const each of seen) expect(each).to.deep.equal(seen[0]);
    expect(this.stores[0]!.statistics.objects).to.equal(seen[0]!.flat().length);
    void this.stores[0]!.purge({ by: 'everything', isSoft: false, atMs: 1 });
    // Nothing has leaked: one body gets all the space.
    new GuardedIndex(new StoreMemory(this.memory), 0).change((index) => {
      index.reap();
      expect(index.space.take(new StoreMemory(this.memory).units, 1)).to.equal(0);
    });
  }
}

function expectBody({ response, placement }: StoredObject, body: Buffer): void {
  expect(body.length).to.equal(placement === 'disk' ? REFERENCE_BYTES : response.length);
  const wrong = body.subarray(0, response.length).findIndex((byte) => byte !== response.status);
  expect(wrong, 'first wrong byte').to.equal(-1);
}

describe('SharedStore', () => {
  const thread = fc.nat({ max: THREADS - 1 });
  const keys = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h'];
  const key = fc.constantFrom(...keys);
  const at = fc.nat({ max: 20 });
  const bytes = fc.oneof(fc.nat({ max: 300 }), fc.nat({ max: 30_000 }));
  const step: fc.Arbitrary<(threads: Threads) => void> = fc.oneof(
    {
      weight: 4,
      arbitrary: fc.tuple(thread, key).map(([t, k]) => (all: Threads) => {
        all.begin(t, k, undefined);
      }),
    },
    {
      weight: 4,
      arbitrary: fc.tuple(thread, key, bytes).map(([t, k, length]) => (all: Threads) => {
        all.begin(t, k, length);
        all.write(all.writing.length - 1, length);
      }),
    },
    {
      weight: 8,
      arbitrary: fc.tuple(at, bytes).map(([i, n]) => (all: Threads) => {
        all.write(i, n);
      }),
    },
    {
      weight: 8,
      arbitrary: fc.tuple(at, fc.boolean()).map(([i, whole]) => (all: Threads) => {
        all.end(i, whole || i % 2 === 0);
      }),
    },
    {
      weight: 8,
      arbitrary: fc.tuple(thread, key).map(([t, k]) => (all: Threads) => {
        all.read(t, k);
      }),
    },
    {
      weight: 6,
      arbitrary: at.map((i) => (all: Threads) => {
        all.release(i);
      }),
    },
    {
      weight: 3,
      arbitrary: fc.tuple(thread, key).map(([t, k]) => (all: Threads) => {
        all.move(t, k);
      }),
    },
    {
      weight: 2,
      arbitrary: fc.tuple(thread, key).map(([t, k]) => (all: Threads) => {
        all.renew(t, k);
      }),
    },
    {
      weight: 2,
      arbitrary: fc.tuple(thread, key, fc.boolean()).map(([t, k, isSoft]) => (all: Threads) => {
        all.purge(t, k, isSoft);
      }),
    },
    {
      weight: 1,
      arbitrary: fc.tuple(thread, fc.boolean()).map(([t, locked]) => (all: Threads) => {
        all.die(t, locked);
      }),
    },
  );

  it('keeps every byte right and loses none, whatever threads do by turns', async () => {
    await fc.assert(
      fc.property(fc.array(step, { minLength: 20, maxLength: 300 }), (steps) => {
        const threads = new Threads();
        for (const run of steps) {
          run(threads);
          threads.check();
        }
        threads.finish(keys);
      }),
      { numRuns: 150 },
    );
  });

  it('makes room for a large body without throwing out much more', () => {
    const LARGE = 1_000_000;
    const target = new SharedStore({ memory: memoryOf(16_000_000), thread: 0, maxObjectBytes: LARGE });
    const random = seededRandom(3);
    const put = (key: string, length: number): void => {
      store(target, key, { response: storedOf(key, length), body: 'x'.repeat(length) });
    };
    // Some are used more than others, so that what stays lies between what goes.
    for (let i = 0; i < 12_000; i++) {
      const key = `k${String(Math.floor(8_000 ** random()))}`;
      if (bodyOf(target, target.lookup(cacheKeyOf(key))[0]) === undefined) put(key, (i * 7919) % 9_000);
    }
    for (let i = 0; i < 5; i++) {
      const before = target.statistics.bytes;
      put(`large${String(i)}`, LARGE);
      expect(before + LARGE - target.statistics.bytes).to.be.lessThan(3 * LARGE);
    }
  });

  it('makes room for a large body of unknown length where it has begun', () => {
    const LARGE = 1_000_000;
    const target = new SharedStore({ memory: memoryOf(16_000_000), thread: 0, maxObjectBytes: LARGE });
    const put = (key: string, length: number): void => {
      store(target, key, { response: storedOf(key, length), body: 'x'.repeat(length) });
    };
    for (let i = 0; i < 3_000; i++) put(`k${String(i)}`, 8_000);
    const before = target.statistics.evictions;
    const writer = target.begin(cacheKeyOf('large'), expected(undefined));
    for (let i = 0; i < 100; i++) writer?.write(Buffer.alloc(LARGE / 100, 'x'));
    expect(writer?.commit(storedOf('large', LARGE))?.response.length).to.equal(LARGE);
    expect((target.statistics.evictions - before) * 8_000).to.be.lessThan(1.5 * LARGE);
  });
});

describe('an object that was loaded from the second tier', () => {
  it('is kept on the heap only from its second hit', () => {
    const [key, memory] = [cacheKeyOf('k'), memoryOf(300_000, 2)];
    const worker = new SharedStore({ memory, thread: 0, maxObjectBytes: MAX_OBJECT });
    const tier = new SharedStore({ memory, thread: 1, maxObjectBytes: MAX_OBJECT });
    const writer = tier.begin(key, { ...expected(4), isCold: true });
    writer?.write(Buffer.from('body'));
    writer?.commit(storedOf('k', 4));
    const [first] = worker.lookup(key);
    expect([first?.isTransient, bodyOf(worker, first)]).to.deep.equal([true, 'body']);
    const kept = worker.lookup(key);
    expect(kept[0]?.isTransient).to.equal(false);
    expect(worker.lookup(key)).to.equal(kept);
  });
});

describe('a body that moves to disk', () => {
  const KEY = cacheKeyOf('k');
  const REFERENCE = Buffer.alloc(REFERENCE_BYTES, 'r');
  let worker: SharedStore;
  let tier: SharedStore;
  let object: StoredObject;

  const move = (): void => {
    tier.moveToDisk(tier.lookup(KEY)[0]!, REFERENCE);
  };

  beforeEach(() => {
    const memory = memoryOf(300_000, 2);
    worker = new SharedStore({ memory, thread: 0, maxObjectBytes: MAX_OBJECT });
    tier = new SharedStore({ memory, thread: 1, maxObjectBytes: MAX_OBJECT });
    const writer = worker.begin(KEY, { ...expected(MAX_OBJECT), placement: 'either' })!;
    writer.write(Buffer.alloc(MAX_OBJECT, 'b'));
    object = writer.commit(storedOf('k', MAX_OBJECT, { tags: ['t'] }))!;
  });

  it('frees its memory, and stays the same object for a thread that found it before', () => {
    expect(bodyOf(worker, object)).to.have.length(MAX_OBJECT);
    move();
    expect(worker.statistics.bytes).to.be.below(1_000);
    expect([bodyOf(worker, object), object.placement]).to.deep.equal([REFERENCE.toString(), 'disk']);
    expect(worker.lookup(KEY)[0]).to.equal(object);
  });

  it('can be revalidated by a thread that has not seen the move', () => {
    move();
    const renewed = worker.replace(object, { ...object.response, arrivedAtMs: 1 }, 0);
    expect([renewed?.placement, bodyOf(tier, tier.lookup(KEY)[0])]).to.deep.equal([
      'disk',
      REFERENCE.toString(),
    ]);
  });

  it('is kept on the heap only once its key recurs', () => {
    move();
    expect(worker.lookup(KEY)[0]?.isTransient).to.equal(true);
    const kept = worker.lookup(KEY);
    expect(kept[0]?.isTransient).to.equal(false);
    expect(worker.lookup(KEY)).to.equal(kept);
  });

  it('is not mistaken for an object whose key has the same hash', () => {
    const other = { text: 'other', hash: KEY.hash };
    expect(worker.lookup(KEY)).to.deep.equal([object]);
    expect([worker.lookup(other), tier.peek(other)]).to.deep.equal([[], []]);
    expect(worker.lookup(KEY)).to.deep.equal([object]);
  });

  it('has its fields as lines, unless one of them could split a response', () => {
    for (const [value, lines] of [
      ['é', 'x-a: é\r\nx-empty: \r\n'],
      ['1\r\nset-cookie: a=b', undefined],
    ] as const) {
      const fields = ['x-a', value, 'x-empty', ''];
      const terms = { ...object.response.terms, withheld: ['x-secret'] };
      const response = { ...object.response, fields, terms, selectors: [{ name: 'x-b', value: 'ü' }] };
      object = worker.replace(object, response, 0)!;
      const [found] = tier.peek(KEY);
      expect([found?.response, found?.fieldLines]).to.deep.equal([response, lines]);
    }
  });

  it('is still found by a purge of its tag', async () => {
    move();
    expect(await worker.purge({ by: 'tag', value: 't', isSoft: false, atMs: 1 })).to.equal(1);
  });

  it('stays in memory while a thread reads it', () => {
    const body = worker.lease(object)!;
    move();
    expect([body.length, worker.lookup(KEY)[0]?.placement]).to.deep.equal([MAX_OBJECT, 'either']);
    expect(bodyOf(tier, tier.lookup(KEY)[0])).to.equal('b'.repeat(MAX_OBJECT));
  });
});

describe("a thread's views of a shared store", () => {
  const create = () =>
    new SharedStore({ memory: memoryOf(1_000_000), thread: 0, maxObjectBytes: MAX_OBJECT });

  const entryOf = (bytes: number) => ({ response: storedOf('a', bytes), body: 'x'.repeat(bytes) });

  it('are released after their objects were evicted', async () => {
    const cache = create();
    const views = Array.from({ length: 2_000 }, (_, index) => {
      store(cache, `key-${index}`, entryOf(10_000));
      return new WeakRef(cache.lookup(cacheKeyOf(`key-${index}`))[0]!);
    });
    await nextTurn();
    setFlagsFromString('--expose-gc');
    (runInNewContext('gc') as () => void)();
    expect(views.filter((view) => view.deref()).length).to.be.at.most(2 * cache.statistics.objects + 1);
  });

  it('are kept for everything that is stored', () => {
    const cache = create();
    const keys = Array.from({ length: 500 }, (_, index) => `key-${index}`);
    for (const key of keys) store(cache, key, entryOf(100));
    const look = () => keys.map((key) => cache.lookup(cacheKeyOf(key))[0]!);
    expect(look()).to.have.ordered.members(look());
    expect(cache.statistics.objects).to.equal(keys.length);
  });
});
