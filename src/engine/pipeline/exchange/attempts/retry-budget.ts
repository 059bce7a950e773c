import type { RetryBudgetPolicy } from '../../../../shared/ir/http.js';

type BudgetPolicy = Omit<RetryBudgetPolicy, 'service'>;

/** The offsets of an interval's three cells: its number, its request count and its retry count. */
const INTERVAL = 0;
const REQUESTS = 1;
const RETRIES = 2;
const INTERVAL_CELLS = 3;
/**
 * A ring of three intervals: the current one, the previous one, and a spare that can be reset while the other
 * two are read.
 */
const INTERVALS = 3;

/**
 * Limits the retries to a Service to a share of its requests, across all routes and workers, so that a failing backend does
 * not get even more load. It counts the current interval plus the previous one, weighted by its overlap with
 * the window.
 */
export class RetryBudget {
  readonly #policy: BudgetPolicy;
  readonly #cells: Int32Array;
  readonly #now: () => number;

  /** @param now in ms, the same for all threads. */
  constructor(policy: BudgetPolicy, cells: Int32Array, now: () => number = Date.now) {
    this.#policy = policy;
    this.#cells = cells;
    this.#now = now;
  }

  recordRequest(): void {
    const at = this.#begin(Math.floor(this.#now() / this.#policy.intervalMs));
    Atomics.add(this.#cells, at + REQUESTS, 1);
  }

  /** Returns whether one more retry is within the budget, and counts it if so. */
  take(): boolean {
    const { percent, intervalMs, minRetriesPerSecond } = this.#policy;
    const passed = this.#now() / intervalMs;
    const interval = Math.floor(passed);
    const at = this.#begin(interval);
    const rest = 1 - (passed - interval);
    const requests = this.#read(interval, REQUESTS) + this.#read(interval - 1, REQUESTS) * rest;
    const allowed = Math.max((minRetriesPerSecond * intervalMs) / 1000, (percent / 100) * requests);
    // Increment before checking, so that two workers cannot both take the last retry.
    const retries = Atomics.add(this.#cells, at + RETRIES, 1) + 1;
    if (retries + this.#read(interval - 1, RETRIES) * rest <= allowed) return true;
    Atomics.sub(this.#cells, at + RETRIES, 1);
    return false;
  }

  #read(interval: number, count: typeof REQUESTS | typeof RETRIES): number {
    const at = cellOf(interval);
    return Atomics.load(this.#cells, at + INTERVAL) === (interval | 0)
      ? Atomics.load(this.#cells, at + count)
      : 0;
  }

  /**
   * Returns the offset of an interval's cells. The first worker to reach a new interval resets them, which
   * may lose another worker's concurrent increment.
   */
  #begin(interval: number): number {
    const at = cellOf(interval);
    const before = Atomics.load(this.#cells, at + INTERVAL);
    const name = interval | 0;
    if (before !== name && Atomics.compareExchange(this.#cells, at + INTERVAL, before, name) === before) {
      Atomics.store(this.#cells, at + REQUESTS, 0);
      Atomics.store(this.#cells, at + RETRIES, 0);
    }
    return at;
  }
}

function cellOf(interval: number): number {
  return (interval % INTERVALS) * INTERVAL_CELLS;
}
