/**
 * The counters of one rate limit: a hash table with separate chaining in shared memory, guarded by one lock. A full table
 * evicts the least active of a sample of entries (approximate LFU, as in Redis). Keys are stored only as seeded hashes.
 *
 * Memory is addressed in 32-bit words. Each limit has a small header. Its entries lie without gaps in pages of a pool
 * that all limits share, so its memory use follows the number of keys.
 *
 *     header   | seeds, owner, epoch | lock, size, buckets, hand | PAGES: the offset of each page |
 *                                                                     |
 *              +------------------------------------------------------+
 *              v
 *     page     | entry 0 | entry 1 | ... | entry 63 |
 *
 *     entry    | HEAD | NEXT | KEY_A | KEY_B | 16 words of the Counter |
 *
 * There is no separate bucket array: `HEAD` of entry N points to the first entry of bucket N, and `NEXT` to the next
 * entry of the same bucket. An entry is identified by its offset in the pool, `at`, which is valid only under the lock.
 */
import { hash } from 'node:crypto';

import type { RateLimit } from './config.js';
import { CountPool, ENTRY_WORDS, PAGE_BITS, PAGE_ENTRIES } from './count-pool.js';
import { ACTIVE, Counter } from './counter.js';
import { settingsDigestOf } from './counts-name.js';
import { TableLock } from './table-lock.js';

const MAX_KEYS = 65_536;
/** How many entries an insert examines to find an expired one that it can reuse. */
const EXPIRY_SAMPLE = 2;
/** How many entries an insert into a full table examines to find the least active one. */
const EVICTION_SAMPLE = 16;
/** How long a table waits before it asks the pool again for a page that was refused. */
const GROWTH_PAUSE_MS = 1_000;

/** The words of the header. */
const SEED_A = 0;
const SEED_B = 1;
/** A hash of the limit's namespace, by which the pool divides its pages. */
const OWNER = 2;
const LOST_WORKERS = 3;
/** The value of `LOST_WORKERS` to which the counts of active requests belong. */
const EPOCH = 4;
const IS_CLOSED = 5;
/** A digest of the limit's settings, in `SETTINGS_WORDS` words. */
const SETTINGS = 8;
const SETTINGS_WORDS = 4;
/** The words that requests write start on a separate CPU cache line, to avoid false sharing. */
const LOCK = 16;
const IS_TOUCHED = 17;
const SIZE = 18;
/** The number of buckets: the largest power of two that is at most `SIZE`. */
const BUCKETS = 19;
/** The clock hand: the index of the entry that was last examined for eviction. */
const HAND = 20;
/** The keys that were evicted before they expired, or found no room, and have not been reported. */
const LOST_KEYS = 21;
/** The start of the page table, which has the pool offset of each page. */
const PAGES = 32;

/** The words of an entry that belong to the table. */
const HEAD = 0;
const NEXT = 1;
const KEY_A = 2;
const KEY_B = 3;
const NONE = -1;

/** The hash of a combination of key values. Replicas of all releases must derive the same one from the same seeds. */
export interface CountKey {
  readonly a: number;
  readonly b: number;
}

/** Allocates the header of a limit's table. An unchanged limit keeps its `previous` table, and so its counts. */
export function createCountMemory(limit: RateLimit, previous?: SharedArrayBuffer): SharedArrayBuffer {
  const settings = settingsDigestOf(limit);
  if (previous && settingsIn(previous).every((byte, at) => byte === settings[at])) return previous;
  const memory = new SharedArrayBuffer((PAGES + MAX_KEYS / PAGE_ENTRIES) * Int32Array.BYTES_PER_ELEMENT);
  const header = new Int32Array(memory);
  settings.copy(settingsIn(memory));
  // With a known seed, an attacker could find keys that share a counter. getRandomValues rejects shared memory.
  header.set(crypto.getRandomValues(new Int32Array(2)), SEED_A);
  // The second part of a control's key is its namespace, or its name in the configuration file.
  header[OWNER] = hash('sha256', limit.key.split('/', 2).join('/'), 'buffer').readInt32LE() | 1;
  return memory;
}

function settingsIn(memory: SharedArrayBuffer): Uint8Array {
  const { BYTES_PER_ELEMENT } = Int32Array;
  return new Uint8Array(memory, SETTINGS * BYTES_PER_ELEMENT, SETTINGS_WORDS * BYTES_PER_ELEMENT);
}

/** A dead thread cannot report the end of its requests, so the counts of active requests start over. */
export function resetActive(memory: SharedArrayBuffer): void {
  Atomics.add(new Int32Array(memory), LOST_WORKERS, 1);
}

/** One thread's view of a table. */
export class CountTable {
  readonly counter: Counter;
  readonly #header: Int32Array;
  readonly #words: Int32Array;
  readonly #pool: CountPool;
  readonly #lock: TableLock;
  readonly #now: () => number;
  #refusedAtMs = -Infinity;
  #a = 0;
  #b = 0;

  /** @param now in ms since 1970 */
  constructor(
    limit: RateLimit,
    memory: SharedArrayBuffer,
    pool: SharedArrayBuffer,
    now: () => number = Date.now,
  ) {
    this.counter = new Counter(limit, pool);
    this.#header = new Int32Array(memory);
    this.#words = new Int32Array(pool);
    this.#pool = new CountPool(pool);
    this.#lock = new TableLock(this.#header, LOCK);
    this.#now = now;
  }

  get size(): number {
    return this.#header[SIZE] ?? 0;
  }

  /** Changes when the counts of active requests start over. */
  get epoch(): number {
    return this.#header[EPOCH] ?? 0;
  }

  /** Tables that exchange counts need the same seeds. Changing them resets the counts. */
  get seeds(): readonly [number, number] {
    return [this.#header[SEED_A] ?? 0, this.#header[SEED_B] ?? 0];
  }

  set seeds(seeds: readonly [number, number]) {
    this.#header.set(seeds, SEED_A);
  }

  /** Marks the table as having counts that are not yet published to other replicas. */
  touch(): void {
    this.#header[IS_TOUCHED] = 1;
  }

  /** Returns the mark that `touch` sets, and clears it. */
  takeTouched(): boolean {
    return Atomics.exchange(this.#header, IS_TOUCHED, 0) === 1;
  }

  /** Returns the number of keys whose counts were lost for lack of room since the last call. */
  takeLostKeys(): number {
    return Atomics.exchange(this.#header, LOST_KEYS, 0);
  }

  /** To hash a key, call `startKey`, then `addToKey` for each of its strings, then `endKey`. */
  startKey(): void {
    this.#a = this.#header[SEED_A] ?? 0;
    this.#b = this.#header[SEED_B] ?? 0;
  }

  addToKey(text: string): void {
    let a = this.#a ^ text.length;
    let b = this.#b;
    for (let at = 0; at < text.length; at++) {
      const code = text.charCodeAt(at);
      a = Math.imul(a ^ code, 0x9e3779b1);
      b = Math.imul(b ^ code, 0x5f356495);
      a ^= a >>> 15;
      b ^= b >>> 13;
    }
    this.#a = Math.imul(a ^ (b >>> 16), 0x85ebca6b);
    this.#b = Math.imul(b ^ (a >>> 13), 0xc2b2ae35);
  }

  endKey(): CountKey {
    return { a: this.#a | 1, b: this.#b };
  }

  /**
   * Runs `work` under the lock. The chains are rebuilt if it throws, or if the previous holder died with the lock. The
   * clock is read under the lock, so that no thread takes an entry back to an earlier window.
   */
  withLock<T>(work: () => T): T {
    if (!this.#lock.acquire()) this.#reindex();
    try {
      this.counter.setTime(this.#now());
      const lostWorkers = this.#header[LOST_WORKERS] ?? 0;
      if (lostWorkers !== this.epoch) {
        for (let index = 0; index < this.size; index++) this.counter.set(this.entry(index), ACTIVE, 0);
        this.#header[EPOCH] = lostWorkers;
      }
      return work();
    } catch (error) {
      this.#reindex();
      throw error;
    } finally {
      this.#lock.release();
    }
  }

  /** The pool offset of the entry with this index. */
  entry(index: number): number {
    return (this.#header[PAGES + (index >> PAGE_BITS)] ?? 0) + (index & (PAGE_ENTRIES - 1)) * ENTRY_WORDS;
  }

  keyAt(at: number): CountKey {
    return { a: this.#words[at + KEY_A] ?? 0, b: this.#words[at + KEY_B] ?? 0 };
  }

  /** Returns the entry of a key without advancing it to the current window, or -1. */
  find(key: CountKey): number {
    const link = this.#linkTo(key);
    return link === NONE ? NONE : (this.#words[link] ?? NONE);
  }

  /** Finds or adds the entry of a key, in the current window. Returns -1 if there is no room and nothing to evict. */
  open(key: CountKey): number {
    const known = this.find(key);
    const at = known === NONE ? this.#insert(key) : known;
    if (at !== NONE) this.counter.advance(at);
    return at;
  }

  /** Returns the memory of expired keys to the pool, once they exceed a quarter of the table. Only one thread may sweep. */
  sweep(): void {
    const { counter } = this;
    counter.setTime(this.#now());
    let expired = 0;
    for (let index = 0; index < this.size; index++) if (counter.weight(this.entry(index)) === 0) expired++;
    if (4 * expired <= this.size) return;
    this.withLock(() => {
      let kept = 0;
      for (let index = 0; index < this.size; index++) {
        const at = this.entry(index);
        if (counter.weight(at) > 0)
          this.#words.set(this.#words.subarray(at, at + ENTRY_WORDS), this.entry(kept++));
      }
      this.#truncate(kept);
    });
  }

  /** Returns all memory to the pool. Requests that still use the limit are no longer counted. */
  close(): void {
    this.withLock(() => {
      this.#header[IS_CLOSED] = 1;
      this.#truncate(0);
    });
  }

  /** Returns the offset of the `HEAD` or `NEXT` word that points to the entry of a key, or -1. */
  #linkTo({ a, b }: CountKey): number {
    const words = this.#words;
    let link = this.#headOf(b);
    for (let left = this.size; left > 0; left--) {
      const at = words[link] ?? NONE;
      if (at === NONE) break;
      if (words[at + KEY_A] === a && words[at + KEY_B] === b) return link;
      link = at + NEXT;
    }
    return NONE;
  }

  /** The offset of the `HEAD` word of a hash's bucket. */
  #headOf(b: number): number {
    return this.entry((b >>> 8) & ((this.#header[BUCKETS] ?? 0) - 1) & (MAX_KEYS - 1)) + HEAD;
  }

  /** Reuses an expired entry, or else grows the table, or else evicts. */
  #insert({ a, b }: CountKey): number {
    let at = this.#evict(EXPIRY_SAMPLE, 1);
    if (at === NONE) at = this.#append();
    if (at === NONE) {
      at = this.#evict(EVICTION_SAMPLE, Infinity);
      if (at === NONE || this.counter.weight(at) > 0) Atomics.add(this.#header, LOST_KEYS, 1);
    }
    if (at === NONE) return NONE;
    const words = this.#words;
    for (let word = KEY_B + 1; word < ENTRY_WORDS; word++) words[at + word] = 0;
    words[at + KEY_A] = a;
    words[at + KEY_B] = b;
    if (this.size >= 2 * (this.#header[BUCKETS] ?? 0)) this.#reindex();
    else this.#link(at);
    return at;
  }

  /** Unlinks and returns the least active of the next `sample` entries, if its weight is below `bound`. */
  #evict(sample: number, bound: number): number {
    const { size } = this;
    let hand = this.#header[HAND] ?? 0;
    let chosen = NONE;
    let least = bound;
    for (let left = Math.min(sample, size); left > 0 && least > 0; left--) {
      hand = hand + 1 < size ? hand + 1 : 0;
      const at = this.entry(hand);
      const weight = this.counter.weight(at);
      if (weight >= least) continue;
      chosen = at;
      least = weight;
    }
    this.#header[HAND] = hand;
    const link = chosen === NONE ? NONE : this.#linkTo(this.keyAt(chosen));
    if (link !== NONE) this.#words[link] = this.#words[chosen + NEXT] ?? NONE;
    return chosen;
  }

  #append(): number {
    const { size } = this;
    if (size % PAGE_ENTRIES === 0 && !this.#addPage(size)) return NONE;
    this.#header[SIZE] = size + 1;
    return this.entry(size);
  }

  #addPage(size: number): boolean {
    const header = this.#header;
    const { nowMs } = this.counter;
    const isPaused = Math.abs(nowMs - this.#refusedAtMs) < GROWTH_PAUSE_MS;
    if (size === MAX_KEYS || header[IS_CLOSED] === 1 || isPaused) return false;
    const page = this.#pool.allocate(header[OWNER] ?? 1, size >> PAGE_BITS);
    if (page < 0) this.#refusedAtMs = nowMs;
    else header[PAGES + size / PAGE_ENTRIES] = page;
    return page >= 0;
  }

  #truncate(size: number): void {
    const firstUnused = Math.ceil(size / PAGE_ENTRIES) * PAGE_ENTRIES;
    for (let index = firstUnused; index < this.size; index += PAGE_ENTRIES)
      this.#pool.release(this.entry(index));
    this.#header[SIZE] = size;
    this.#reindex();
  }

  /** Sets the number of buckets for the current size, and rebuilds all chains. */
  #reindex(): void {
    const { size } = this;
    const buckets = size === 0 ? 0 : 1 << (31 - Math.clz32(size));
    this.#header[BUCKETS] = buckets;
    for (let index = 0; index < buckets; index++) this.#words[this.entry(index) + HEAD] = NONE;
    for (let index = 0; index < size; index++) this.#link(this.entry(index));
  }

  #link(at: number): void {
    const words = this.#words;
    const head = this.#headOf(words[at + KEY_B] ?? 0);
    words[at + NEXT] = words[head] ?? NONE;
    words[head] = at;
  }
}
