import { expect } from 'chai';
import { cacheKeyOf } from '../../../../src/engine/cache/stores/cache-key.js';
import type { CacheStore } from '../../../../src/engine/cache/stores/cache-store.js';
import { bodyOf, store, storedOf } from '../../../support/engine/cache-store-contract.js';
import { privateStore } from '../../../support/engine/private-store.js';
import { seededRandom } from '../../../support/seeded-random.js';

const BUDGET = { maxSizeBytes: 1_500_000, maxObjectBytes: 10_000 };
const BODY = 'x'.repeat(1_000);
const KEYS = 10_000;
const REQUESTS = 24_000;
/** A crawler comes after so many requests and fetches as many pages that nobody else wants. */
const SCAN_EVERY = 8_000;
const SCANNED = 3_000;

/** What people request (Zipf, exponent 1), with or without a crawler in between; scanned keys begin with `s`. */
function traceOf(hasScans: boolean): string[] {
  const random = seededRandom(7);
  const trace: string[] = [];
  for (let i = 1; i <= REQUESTS; i++) {
    trace.push(`k${String(Math.floor(KEYS ** random()))}`);
    if (hasScans && i % SCAN_EVERY === 0) for (let j = 0; j < SCANNED; j++) trace.push(`s${String(i + j)}`);
  }
  return trace;
}

/** Requests of people that were hits. */
function hitsOf(trace: readonly string[], sendRequest: (key: string) => boolean): number {
  return trace.filter((key) => sendRequest(key) && key.startsWith('k')).length;
}

function queryStore(target: CacheStore, key: string): boolean {
  const isHit = bodyOf(target, target.lookup(cacheKeyOf(key))[0]) !== undefined;
  if (!isHit) store(target, key, { response: storedOf(key, BODY.length), body: BODY });
  return isHit;
}

class LeastRecentlyUsed {
  readonly #keys = new Set<string>();

  constructor(readonly capacity: number) {}

  sendRequest(key: string): boolean {
    const isHit = this.#keys.delete(key);
    this.#keys.add(key);
    const [oldest] = this.#keys;
    if (this.#keys.size > this.capacity && oldest !== undefined) this.#keys.delete(oldest);
    return isHit;
  }
}

describe('hit ratio of the store', () => {
  for (const hasScans of [false, true]) {
    it(`is better than that of LRU ${hasScans ? 'with' : 'without'} a crawler`, () => {
      const trace = traceOf(hasScans);
      const target = privateStore(BUDGET);
      const hits = hitsOf(trace, (key) => queryStore(target, key));
      const lru = new LeastRecentlyUsed(target.statistics.objects);
      const lruHits = hitsOf(trace, (key) => lru.sendRequest(key));
      expect(hits).to.be.greaterThan(lruHits);
    });
  }

  for (const [name, loopSize] of [
    ['new objects', Infinity],
    ['a loop of three times the cache', 3],
  ] as const) {
    it(`serves a client that follows another through ${name}, a quarter of the cache behind`, () => {
      const target = privateStore(BUDGET);
      for (const key of traceOf(false)) queryStore(target, key);
      const { objects } = target.statistics;
      const request = (index: number): boolean =>
        queryStore(target, `f${String(index % (loopSize * objects))}`);
      let hits = 0;
      for (let index = 0; index < REQUESTS; index++) {
        request(index + Math.floor(objects / 4));
        if (request(index)) hits++;
      }
      expect(hits / REQUESTS).to.be.greaterThan(0.8);
    });
  }
});
