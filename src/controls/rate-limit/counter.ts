import type { RateLimit } from './config.js';

/** The 32-bit words of an entry. The first four belong to the table. Windows are numbered from 1970. */
const WINDOW = 4;
export const ACTIVE = 5;
/** The requests of this window that this replica has admitted. */
export const OWN = 6;
/** The part of `OWN` that was published to other replicas. */
export const PUBLISHED = 7;
const ELSEWHERE = 8;
/** The requests of all replicas in the previous window. */
const PREVIOUS = 9;

/** Its 64-bit floats. No request of the window came earlier than `FIRST`, in ms since its start. */
const FIRST = 5;
const PREVIOUS_FIRST = 6;
/** The token bucket is full again once this many tokens have been refilled since the start of the window. */
const DUE = 7;
/** `DUE` without the requests of the window. */
const CARRIED = 8;
const PREVIOUS_CARRIED = 9;

/** More than the rounding error in a number of tokens. */
const EPSILON = 1e-6;

/** The requests of one key in one window. None came earlier than `firstMs` after its start. */
export interface WindowCount {
  readonly requests: number;
  readonly firstMs: number;
}

/**
 * The arithmetic of one limit. `at` is the offset of a key's entry, and its table must be locked for any change.
 *
 * A request is refused only on proof that its key is over the limit. One proof is an empty token bucket of `requests`
 * tokens, which refills in one window. The other is a count of the requests that certainly lie in the last `windowMs`:
 * those of this window, and those of the previous one until its first is too old. The bucket alone would double the
 * first quota, and the count alone would allow two full bursts side by side. nginx's limits use only the bucket.
 */
export class Counter {
  nowMs = 0;
  window = 0;
  /** The time since the start of the window. */
  offsetMs = 0;
  readonly #words: Int32Array;
  readonly #floats: Float64Array;
  readonly #requests: number;
  readonly #windowMs: number;
  readonly #tokensPerMs: number;
  readonly #isBucketOnly: boolean;

  constructor({ requests, windowMs, refillMs }: RateLimit, pool: SharedArrayBuffer) {
    this.#words = new Int32Array(pool);
    this.#floats = new Float64Array(pool);
    this.#requests = requests;
    this.#windowMs = windowMs;
    this.#tokensPerMs = refillMs === undefined ? requests / windowMs : 1 / refillMs;
    this.#isBucketOnly = refillMs !== undefined;
  }

  setTime(nowMs: number): void {
    const window = Math.floor(nowMs / this.#windowMs);
    this.nowMs = nowMs;
    this.window = window | 0;
    this.offsetMs = nowMs - window * this.#windowMs;
  }

  get(at: number, word: number): number {
    return this.#words[at + word] ?? 0;
  }

  set(at: number, word: number, value: number): void {
    this.#words[at + word] = value;
  }

  add(at: number, word: number, by: number): void {
    this.set(at, word, this.get(at, word) + by);
  }

  windowOf(at: number): number {
    return this.get(at, WINDOW);
  }

  firstMsOf(at: number): number {
    return this.#float(at, FIRST);
  }

  /** The requests of all replicas in the entry's window. */
  total(at: number): number {
    return this.get(at, OWN) + this.get(at, ELSEWHERE);
  }

  /** The same, together with those of the window before. */
  recent(at: number): number {
    return this.total(at) + this.get(at, PREVIOUS);
  }

  /** How many requests an eviction would forget. An entry with active requests cannot be evicted. */
  weight(at: number): number {
    if (this.get(at, ACTIVE) > 0) return Infinity;
    const age = this.#ageOf(at);
    if (age === 0) return this.recent(at);
    return age === 1 ? this.total(at) : 0;
  }

  /** Moves an entry into the current window, which the methods below expect. */
  advance(at: number): void {
    const age = this.#ageOf(at);
    if (age === 0) return;
    const due = age === 1 ? this.#float(at, DUE) - this.#windowMs * this.#tokensPerMs : 0;
    this.set(at, PREVIOUS, age === 1 ? this.total(at) : 0);
    this.#setFloat(at, PREVIOUS_FIRST, this.#float(at, FIRST));
    this.#setFloat(at, PREVIOUS_CARRIED, age === 1 ? this.#float(at, CARRIED) : 0);
    this.#setFloat(at, CARRIED, due);
    this.#setFloat(at, DUE, due);
    this.set(at, OWN, 0);
    this.set(at, PUBLISHED, 0);
    this.set(at, ELSEWHERE, 0);
    this.set(at, WINDOW, this.window);
  }

  /** How many requests would be admitted now. */
  remaining(at: number): number {
    const missing = Math.max(0, Math.ceil(this.#missingTokens(at)));
    return this.#requests - Math.max(missing, this.#certain(at));
  }

  /** The time until a request would be admitted, if none remains now. */
  waitMs(at: number): number {
    const forToken = (this.#missingTokens(at) - this.#requests + 1) / this.#tokensPerMs;
    if (this.#certain(at) < this.#requests) return forToken;
    const expiresMs =
      this.total(at) < this.#requests
        ? this.#float(at, PREVIOUS_FIRST)
        : this.#float(at, FIRST) + this.#windowMs;
    return Math.max(forToken, expiresMs - this.offsetMs);
  }

  /** The time until the oldest counted requests expire. */
  resetMs(at: number): number {
    const hasPrevious = this.#certain(at) > this.total(at);
    return (
      (hasPrevious ? this.#float(at, PREVIOUS_FIRST) : this.#float(at, FIRST) + this.#windowMs) -
      this.offsetMs
    );
  }

  take(at: number): void {
    if (this.total(at) === 0) this.#setFloat(at, FIRST, this.offsetMs);
    this.add(at, OWN, 1);
    this.#setFloat(at, DUE, Math.max(this.#float(at, DUE), this.offsetMs * this.#tokensPerMs) + 1);
  }

  /**
   * Undoes a `take` in that window, unless another thread has since moved the entry to the next one. If the request was
   * published in between, `PUBLISHED` exceeds `OWN`, and the next request takes its place in Redis.
   */
  refund(at: number, window: number): void {
    if (this.windowOf(at) !== window || this.get(at, OWN) === 0) return;
    this.add(at, OWN, -1);
    this.#setFloat(at, DUE, this.#float(at, DUE) - 1);
  }

  /** Adds what all replicas have published. Their requests count from the earliest time at which they can have come. */
  merge(at: number, current: WindowCount, previous: WindowCount): void {
    // Redis may have lost counts, and those from the very end of a window may be known only here.
    const elsewhere = current.requests - this.get(at, PUBLISHED);
    if (elsewhere > this.get(at, ELSEWHERE)) {
      this.set(at, ELSEWHERE, elsewhere);
      this.#setFloat(at, FIRST, Math.min(this.#float(at, FIRST), current.firstMs));
    }
    if (previous.requests > this.get(at, PREVIOUS)) {
      this.set(at, PREVIOUS, previous.requests);
      this.#setFloat(at, PREVIOUS_FIRST, previous.firstMs);
    }
    const rate = this.#tokensPerMs;
    const previousStart = Math.max(this.#float(at, PREVIOUS_CARRIED), previous.firstMs * rate);
    // Without the bound, a burst that several replicas admit at once would lock its key out for as many windows.
    const carried = Math.min(previousStart + previous.requests - this.#windowMs * rate, this.#requests);
    this.#setFloat(at, CARRIED, Math.max(this.#float(at, CARRIED), carried));
    const due = Math.max(this.#float(at, CARRIED), this.#float(at, FIRST) * rate) + this.total(at);
    // Replicas can overdraw the bucket together. A key repays that for one window at most.
    const most = this.offsetMs * rate + 2 * this.#requests - 1;
    this.#setFloat(at, DUE, Math.max(this.#float(at, DUE), Math.min(due, most)));
  }

  #missingTokens(at: number): number {
    return this.#float(at, DUE) - this.offsetMs * this.#tokensPerMs - EPSILON;
  }

  #certain(at: number): number {
    if (this.#isBucketOnly) return 0;
    return this.total(at) + (this.#float(at, PREVIOUS_FIRST) > this.offsetMs ? this.get(at, PREVIOUS) : 0);
  }

  #ageOf(at: number): number {
    return (this.window - this.windowOf(at)) | 0;
  }

  #float(at: number, word: number): number {
    return this.#floats[(at >> 1) + word] ?? 0;
  }

  #setFloat(at: number, word: number, value: number): void {
    this.#floats[(at >> 1) + word] = value;
  }
}
