import type { QueueCounts as Snapshot } from '../../../../shared/ir/backend-queue.js';

/** The indexes of the 32-bit cells that all workers share. */
const ACTIVE = 0;
const WAITING = 1;
const NEXT_TICKET = 2;
/** Workers wait on this cell. It is incremented whenever a waiting request might be able to proceed. */
const SIGNAL = 3;
/** The hash of the endpoint that most recently reached its cap of slots. */
const CONTENDED = 4;
/**
 * `SUCCESSES` counts all successful responses. The `RESPONDED_AT` buckets hold a baseline for each endpoint,
 * and the difference is that endpoint's lag (see `lagOf`).
 */
const SUCCESSES = 5;
const RESPONDED_AT = 6;
const BUCKETS = 512;
const COMMON_CELLS = RESPONDED_AT + 2 * BUCKETS;

/**
 * The two waiting lines: `FOR_TURN` for a slot of the backend, and `FOR_ENDPOINT` for requests that have had
 * their turn and wait for a usable endpoint.
 */
export const FOR_TURN = 0;
export const FOR_ENDPOINT = 1;
export type Line = typeof FOR_TURN | typeof FOR_ENDPOINT;

/**
 * The indexes of each worker's own cells. They record what to subtract from the totals if the worker dies.
 */
const OWN_ACTIVE = 0;
/** Two cells each, one per `Line`: the number of waiting requests, and the ticket of the oldest. */
const OWN_WAITING = 1;
const OWN_OLDEST = 3;
/** The number of slots held by requests whose clients have disconnected. */
const OWN_ABANDONED = 5;
/**
 * The slots per endpoint, as a count-min sketch: an endpoint is counted in two buckets, and the smaller value
 * is read. That needs no list of endpoints, which differs between configurations and between the upstreams of
 * a backend.
 */
const OWN_BUCKETS = 6;
const OWN_CELLS = OWN_BUCKETS + 2 * BUCKETS;

const firstBucket = (hash: number): number => hash & (BUCKETS - 1);
const secondBucket = (hash: number): number => firstBucket(hash >>> 16) + BUCKETS;

/** How a request's wait ends: with a slot, in a full queue, by the queue's timeout, or because the request has ended. */
const RESULTS = ['admitted', 'full', 'timeout', 'cancelled'] as const;
export type QueueResult = (typeof RESULTS)[number];
/** The 64-bit totals: one for each result, then the time waited in ms. */
const WAITED_MS = RESULTS.length;
const TOTALS_BYTES = (RESULTS.length + 1) * BigInt64Array.BYTES_PER_ELEMENT;

/**
 * The requests that one backend is serving and those that wait for it, counted in memory that all workers
 * share. Nothing here takes a lock, so a worker that dies cannot block the others.
 */
export class QueueCounts {
  readonly #totals: BigInt64Array;
  readonly #cells: Int32Array;
  readonly #own: number;

  static allocate(workers: number): SharedArrayBuffer {
    return new SharedArrayBuffer(
      TOTALS_BYTES + (COMMON_CELLS + workers * OWN_CELLS) * Int32Array.BYTES_PER_ELEMENT,
    );
  }

  constructor(memory: SharedArrayBuffer, thread = 0) {
    this.#totals = new BigInt64Array(memory, 0, RESULTS.length + 1);
    this.#cells = new Int32Array(memory, TOTALS_BYTES);
    this.#own = COMMON_CELLS + thread * OWN_CELLS;
  }

  get waiting(): number {
    return Atomics.load(this.#cells, WAITING);
  }

  get active(): number {
    return Atomics.load(this.#cells, ACTIVE);
  }

  get abandoned(): number {
    return this.#sum(OWN_ABANDONED);
  }

  countAbandoned(by: number): void {
    Atomics.add(this.#cells, this.#own + OWN_ABANDONED, by);
  }

  waitingIn(line: Line): number {
    return this.#sum(OWN_WAITING + line);
  }

  /** The slots that the endpoint with this hash holds. */
  heldBy(hash: number): number {
    return Math.min(this.#sum(OWN_BUCKETS + firstBucket(hash)), this.#sum(OWN_BUCKETS + secondBucket(hash)));
  }

  /** Records the start of a successful response, which adds one to the lag of every other endpoint. */
  recordSuccess(hash: number): void {
    Atomics.add(this.#cells, SUCCESSES, 1);
    Atomics.add(this.#cells, RESPONDED_AT + firstBucket(hash), 1);
    Atomics.add(this.#cells, RESPONDED_AT + secondBucket(hash), 1);
  }

  resetLag(hash: number): void {
    const successes = Atomics.load(this.#cells, SUCCESSES);
    Atomics.store(this.#cells, RESPONDED_AT + firstBucket(hash), successes);
    Atomics.store(this.#cells, RESPONDED_AT + secondBucket(hash), successes);
  }

  /**
   * An endpoint's lag: the number of successful responses from other endpoints since it last completed one.
   * The counters wrap around.
   */
  lagOf(hash: number): number {
    const first = Atomics.load(this.#cells, RESPONDED_AT + firstBucket(hash));
    const second = Atomics.load(this.#cells, RESPONDED_AT + secondBucket(hash));
    const successes = Atomics.load(this.#cells, SUCCESSES);
    return Math.max((successes - first) | 0, (successes - second) | 0, 0);
  }

  /**
   * Counts a slot for an endpoint, or returns false if it already holds `max`. If requests are waiting for
   * that endpoint, `reserved` of its slots are left for them.
   */
  takeEndpoint(hash: number, max: number, reserved: number): boolean {
    const isContended = Atomics.load(this.#cells, CONTENDED) === (hash | 0);
    // Increment before checking, so that two workers cannot both take the last slot.
    this.#countEndpoint(hash, 1);
    if (this.heldBy(hash) <= max - (isContended ? reserved : 0)) return true;
    this.releaseEndpoint(hash);
    Atomics.store(this.#cells, CONTENDED, hash);
    return false;
  }

  releaseEndpoint(hash: number): void {
    this.#countEndpoint(hash, -1);
  }

  #countEndpoint(hash: number, by: number): void {
    Atomics.add(this.#cells, this.#own + OWN_BUCKETS + firstBucket(hash), by);
    Atomics.add(this.#cells, this.#own + OWN_BUCKETS + secondBucket(hash), by);
  }

  #sum(own: number): number {
    let sum = 0;
    for (let at = COMMON_CELLS; at < this.#cells.length; at += OWN_CELLS)
      sum += Atomics.load(this.#cells, at + own);
    return sum;
  }

  get signal(): number {
    return Atomics.load(this.#cells, SIGNAL);
  }

  /** Resolves when the signal differs from `seen`, or after `ms`. */
  async changeOf(seen: number, ms: number): Promise<void> {
    await Atomics.waitAsync(this.#cells, SIGNAL, seen, ms).value;
  }

  /** Takes a slot if fewer than `limit` are taken. */
  takeSlot(limit: number): boolean {
    return this.#take(ACTIVE, OWN_ACTIVE, limit);
  }

  releaseSlot(): void {
    this.#release(ACTIVE, OWN_ACTIVE, 1);
  }

  /**
   * Returns the request's ticket, a sequence number across all workers. Returns undefined if `size` requests
   * are already waiting.
   */
  enqueue(line: Line, size: number): number | undefined {
    const ticket = Atomics.add(this.#cells, NEXT_TICKET, 1);
    if (Atomics.load(this.#cells, this.#own + OWN_WAITING + line) === 0) this.setOldest(line, ticket);
    return this.#take(WAITING, OWN_WAITING + line, size) ? ticket : undefined;
  }

  /** Publishes the ticket of the first request that waits in this worker. */
  setOldest(line: Line, ticket: number): void {
    Atomics.store(this.#cells, this.#own + OWN_OLDEST + line, ticket);
  }

  dequeue(line: Line): void {
    this.#release(WAITING, OWN_WAITING + line, 1);
  }

  /** The number of workers in which an older request waits. */
  workersAhead(line: Line, ticket: number): number {
    const cells = this.#cells;
    let ahead = 0;
    for (let at = COMMON_CELLS; at < cells.length; at += OWN_CELLS) {
      // Compare by signed difference, because tickets wrap around at 32 bits.
      const isOlder = ((Atomics.load(cells, at + OWN_OLDEST + line) - ticket) | 0) < 0;
      if (isOlder && Atomics.load(cells, at + OWN_WAITING + line) > 0) ahead++;
    }
    return ahead;
  }

  record(result: QueueResult, waitedMs: number): void {
    Atomics.add(this.#totals, RESULTS.indexOf(result), 1n);
    Atomics.add(this.#totals, WAITED_MS, BigInt(Math.round(waitedMs)));
  }

  /** Releases the slots and queue positions that this worker held when it died. */
  forgetWorker(): void {
    this.#cells.fill(0, this.#own + OWN_ABANDONED, this.#own + OWN_CELLS);
    this.#release(ACTIVE, OWN_ACTIVE, Atomics.load(this.#cells, this.#own + OWN_ACTIVE));
    for (const own of [OWN_WAITING + FOR_TURN, OWN_WAITING + FOR_ENDPOINT])
      this.#release(WAITING, own, Atomics.load(this.#cells, this.#own + own));
  }

  /** Makes every worker check its waiting requests. */
  wake(): void {
    if (this.waiting === 0) return;
    Atomics.add(this.#cells, SIGNAL, 1);
    Atomics.notify(this.#cells, SIGNAL);
  }

  read(): Snapshot {
    const total = (index: number): number => Number(Atomics.load(this.#totals, index));
    const of = (result: QueueResult): number => total(RESULTS.indexOf(result));
    return {
      active: this.active,
      waiting: this.waiting,
      results: {
        admitted: of('admitted'),
        full: of('full'),
        timeout: of('timeout'),
        cancelled: of('cancelled'),
      },
      waitedSeconds: total(WAITED_MS) / 1000,
    };
  }

  #take(common: number, own: number, limit: number): boolean {
    for (let taken = Atomics.load(this.#cells, common); taken < limit;) {
      const seen = Atomics.compareExchange(this.#cells, common, taken, taken + 1);
      if (seen === taken) {
        Atomics.add(this.#cells, this.#own + own, 1);
        return true;
      }
      taken = seen;
    }
    return false;
  }

  #release(common: number, own: number, count: number): void {
    Atomics.sub(this.#cells, this.#own + own, count);
    Atomics.sub(this.#cells, common, count);
    this.wake();
  }
}
