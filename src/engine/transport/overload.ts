/** While a worker is overloaded, it refuses the requests that have waited for this share of the limit. */
const TARGET_SHARE = 0.4;
/** Every so many late batches, the newest clients are served. Otherwise no request might succeed for long. */
const NEWEST_EVERY = 8;

/** Which of the waiting clients are read next. */
export type NextClients = 'oldest' | 'newest';

/**
 * Decides from the waiting time of clients whether a worker is overloaded. A burst is not an overload, however long it
 * takes to serve. The worker is overloaded once clients that arrived behind a late queue are late as well.
 */
export class Overload {
  /** The longest waiting time that is accepted for long, in ms. 0 means no limit. */
  limitMs = 0;
  /** Stays true between the batches that are refused. */
  isOverloaded = false;
  /** The requests that are read now should be refused. */
  isShedding = false;
  /** Since when all clients have waited for longer than the limit. */
  #lateSince = Infinity;
  #lastLateAt = -Infinity;
  #lateBatches = 0;

  /** Called before a batch of clients is read. The oldest client has waited since `arrivedAt`. */
  planBatch(arrivedAt: number, now: number): NextClients {
    const limitMs = this.isOverloaded ? this.limitMs * TARGET_SHARE : this.limitMs;
    this.isShedding = false;
    if (limitMs === 0 || now - arrivedAt <= limitMs) {
      this.#lateSince = Infinity;
      if (now - this.#lastLateAt > this.limitMs) this.isOverloaded = false;
      return 'oldest';
    }
    this.#lastLateAt = now;
    this.#lateSince = Math.min(this.#lateSince, now);
    this.isOverloaded ||= arrivedAt > this.#lateSince;
    if (!this.isOverloaded) return 'oldest';
    this.isShedding = ++this.#lateBatches % NEWEST_EVERY !== 0;
    return this.isShedding ? 'oldest' : 'newest';
  }

  /** No client is waiting. */
  reset(): void {
    this.isShedding = this.isOverloaded = false;
    this.#lateSince = Infinity;
  }
}
