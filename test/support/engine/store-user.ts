/**
 * A thread that writes to a shared store and reads what it and others wrote, until it is terminated. Each
 * body repeats one byte, which its description gives as the status. The first mismatch is reported.
 */
import { parentPort, workerData } from 'node:worker_threads';
import { cacheKeyOf } from '../../../src/engine/cache/stores/cache-key.js';
import type { CacheStore } from '../../../src/engine/cache/stores/cache-store.js';
import { SharedStore } from '../../../src/engine/cache/stores/shared/shared-store.js';
import { seededRandom } from '../seeded-random.js';
import { storedOf } from './cache-store-contract.js';

export interface StoreUser {
  readonly memory: SharedArrayBuffer;
  readonly thread: number;
  readonly seed: number;
  /** Cell 0 counts what was read. */
  readonly reads: SharedArrayBuffer;
}

const KEYS = 200;
const MAX_OBJECT = 60_000;
const STEPS_AT_ONCE = 200;

const { memory, thread, seed, reads } = workerData as StoreUser;
const random = seededRandom(seed);
const store: CacheStore = new SharedStore({ memory, thread, maxObjectBytes: MAX_OBJECT });
const counts = new Int32Array(reads);

function tagOf(number: number): string {
  return `tag-${String(number % 50)}`;
}

function write(key: string): void {
  const length = Math.floor(random() ** 3 * MAX_OBJECT);
  const fill = Math.floor(random() * 256);
  const isKnown = random() < 0.5;
  const writer = store.begin(cacheKeyOf(key), { length: isKnown ? length : undefined, since: store.moment });
  for (let left = length; left > 0; left -= 5_000) writer?.write(Buffer.alloc(Math.min(left, 5_000), fill));
  writer?.commit(storedOf(key, length, { status: fill, tags: ['all', tagOf(fill)] }));
}

function read(key: string): void {
  for (const object of store.lookup(cacheKeyOf(key))) {
    const { status, length, uri } = object.response;
    const body = store.lease(object);
    if (!body) continue;
    const isRight =
      uri === `http://a.test/${key}` && body.length === length && body.equals(Buffer.alloc(length, status));
    if (!isRight) parentPort?.postMessage(`${key}: ${String(length)} bytes of ${String(status)} are wrong`);
    store.release(object, body);
    Atomics.add(counts, 0, 1);
  }
}

function step(): void {
  const key = `k${String(Math.floor(random() * KEYS))}`;
  if (random() < 0.5) read(key);
  else if (random() < 0.9) write(key);
  else if (random() < 0.5)
    void store.purge({ by: 'tag', value: tagOf(Math.floor(random() * 50)), isSoft: false, atMs: 1 });
  else void store.purge({ by: 'uri', value: `http://a.test/${key}`, isSoft: random() < 0.5, atMs: 1 });
}

setInterval(() => {
  for (let i = 0; i < STEPS_AT_ONCE; i++) step();
}, 0);
parentPort?.postMessage('ready');
