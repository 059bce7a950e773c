import type { QueueCounts as Snapshot } from '../../../../shared/ir/backend-queue.js';

/** The 32-bit cells of all workers together. */
const ACTIVE = 0;
const WAITING = 1;
const NEXT_TICKET = 2;
/** Changes whenever a waiting request may have become the next one. */
const SIGNAL = 3;
const COMMON_CELLS = 4;

/** The cells of each worker. The first two say what to take back if the worker dies. */
const OWN_ACTIVE = 0;
const OWN_WAITING = 1;
/** The ticket of the worker's oldest waiting request. */
const OWN_OLDEST = 2;
const OWN_CELLS = 3;

/** How a request's wait ends: with a slot, in a full queue, by the queue's timeout, or because the request has ended. */
const RESULTS = ['admitted', 'full', 'timeout', 'cancelled'] as const;
export type QueueResult = (typeof RESULTS)[number];
/** The 64-bit totals: one for each result, then the time waited in ms. */
const WAITED_MS = RESULTS.length;
const TOTALS_BYTES = (RESULTS.length + 1) * BigInt64Array.BYTES_PER_ELEMENT;

/**
 * The requests that one backend is serving and those that wait for it, counted in memory that all workers share.
 * Nothing here takes a lock, so a worker may be terminated at any point.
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

  /** Returns the request's ticket, or undefined if `size` requests are waiting. */
  enqueue(size: number): number | undefined {
    const ticket = Atomics.add(this.#cells, NEXT_TICKET, 1);
    if (Atomics.load(this.#cells, this.#own + OWN_WAITING) === 0)
      Atomics.store(this.#cells, this.#own + OWN_OLDEST, ticket);
    return this.#take(WAITING, OWN_WAITING, size) ? ticket : undefined;
  }

  /** `oldest` is the ticket of the first request that still waits in this worker. */
  dequeue(oldest: number | undefined): void {
    if (oldest !== undefined) Atomics.store(this.#cells, this.#own + OWN_OLDEST, oldest);
    this.#release(WAITING, OWN_WAITING, 1);
  }

  /** The number of workers in which an older request waits. */
  workersAhead(ticket: number): number {
    const cells = this.#cells;
    let ahead = 0;
    for (let at = COMMON_CELLS; at < cells.length; at += OWN_CELLS) {
      // Tickets wrap around.
      const isOlder = ((Atomics.load(cells, at + OWN_OLDEST) - ticket) | 0) < 0;
      if (isOlder && Atomics.load(cells, at + OWN_WAITING) > 0) ahead++;
    }
    return ahead;
  }

  record(result: QueueResult, waitedMs: number): void {
    Atomics.add(this.#totals, RESULTS.indexOf(result), 1n);
    Atomics.add(this.#totals, WAITED_MS, BigInt(Math.round(waitedMs)));
  }

  /** Takes back everything that this worker held when it died. */
  forgetWorker(): void {
    this.#release(ACTIVE, OWN_ACTIVE, Atomics.load(this.#cells, this.#own + OWN_ACTIVE));
    this.#release(WAITING, OWN_WAITING, Atomics.load(this.#cells, this.#own + OWN_WAITING));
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
      active: Atomics.load(this.#cells, ACTIVE),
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
