/** While a worker is overloaded, it refuses the requests that have waited for this share of the limit. */
const TARGET_SHARE = 0.4;
/** Every so many late batches, the newest clients are served. Otherwise no request might succeed for long. */
const NEWEST_EVERY = 8;

/** After this share of the limit in one poll, responses are not compressed. Their sockets wait in no queue. */
const OPTIONAL_WORK_SHARE = 0.1;

/** The CPU time over which the rate of requests is averaged, roughly. */
const WINDOW_MS = 500;
/** Keeps the count a small integer while nothing reads it. */
const MAX_COUNT = 0x3fffffff;

/** Which of the waiting clients are read next. */
export type NextClients = 'oldest' | 'newest';

/**
 * Decides from the waiting time of clients whether a worker is overloaded. A burst is not an overload, however long it
 * takes to serve. The worker is overloaded once clients that arrived behind a late queue are late as well, and only if
 * requests are the cause.
 */
export class Overload {
  /** The longest waiting time that is accepted for long, in ms. 0 means no limit. */
  limitMs = 0;
  /** With more CPU time for each request, the worker is busy with transfers or a few costly requests, and refusing would hit the wrong ones. */
  maxRequestMs = 5;
  /** Stays true between the batches that are refused. */
  isOverloaded = false;
  /** The requests that are read now should be refused. */
  isShedding = false;
  /** When the poll began whose many events are being handled. Infinity outside of such a poll. */
  polledAt = Infinity;
  /** Since when all clients have waited for longer than the limit. */
  #lateSince = Infinity;
  #lastLateAt = -Infinity;
  #lateBatches = 0;
  #requests = 0;
  /** The clients that were read meanwhile. Those without a request are relays, uploads and handshakes. */
  #clients = 0;
  /** The CPU time of the thread at which `#requests` was zero. */
  #countedSinceMs: number | undefined = undefined;

  /** Called before a batch of clients is read. The oldest client has waited since `arrivedAt`. */
  planBatch(arrivedAt: number, now: number, cpuMs: number): NextClients {
    const limitMs = this.isOverloaded ? this.limitMs * TARGET_SHARE : this.limitMs;
    this.isShedding = false;
    if (!this.#isBusyWithRequests(cpuMs) || limitMs === 0 || now - arrivedAt <= limitMs) {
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

  /** Whether so much is waiting that work which a response can do without should be left out. */
  get skipsOptionalWork(): boolean {
    return (
      this.polledAt !== Infinity && performance.now() - this.polledAt > this.limitMs * OPTIONAL_WORK_SHARE
    );
  }

  /** Called for every request that begins, also if it is refused. */
  countRequest(): void {
    this.#requests = (this.#requests + 1) & MAX_COUNT;
  }

  countClients(count: number): void {
    this.#clients += count;
  }

  #isBusyWithRequests(cpuMs: number): boolean {
    if (this.#countedSinceMs === undefined) this.#requests = this.#clients = 0;
    const spentMs = cpuMs - (this.#countedSinceMs ??= cpuMs);
    const isBusy = 2 * this.#requests >= this.#clients && spentMs <= this.#requests * this.maxRequestMs;
    if (spentMs > WINDOW_MS) {
      this.#countedSinceMs += spentMs / 2;
      this.#requests >>= 1;
      this.#clients >>= 1;
    }
    return isBusy;
  }

  /** No client is waiting. */
  reset(): void {
    this.isShedding = this.isOverloaded = false;
    this.#countedSinceMs = undefined;
    this.#lateSince = Infinity;
  }
}
