import type { Concurrency } from '../../../../shared/ir/backend-queue.js';
import type { UpstreamTarget } from '../contracts/upstream.js';
import { Timer, type TimerWheel } from '../../../base/time/timer-wheel.js';
import type { QueueCounts, QueueResult } from './queue-counts.js';

/** An upstream with its settings. A policy edit replaces both while requests wait. */
export interface QueuedUpstream {
  readonly target: UpstreamTarget;
  /** Undefined once the limit has been removed, or if the upstream refuses every request. */
  readonly concurrency: Concurrency | undefined;
}

/** A request that waits. It gets at most one call, and never within a call that it made itself. */
export interface Waiter {
  onAdmitted(target: UpstreamTarget): void;
  onQueueTimeout(): void;
}

/** Bounds how long the wait of an abandoned queue is kept alive. */
const RECHECK_MS = 1_000;

/** A request's place in the queue, and then its slot. */
export class Place extends Timer {
  state: 'waiting' | 'active' | 'left' = 'active';
  ticket = 0;
  sinceMs = 0;
  /** Set when the wait has ended. */
  waitedMs = 0;

  constructor(
    readonly queue: BackendQueue,
    readonly waiter: Waiter,
    public upstream: QueuedUpstream,
  ) {
    super();
  }

  /** Gives up the place or the slot. Further calls do nothing. */
  leave(): void {
    this.queue.leave(this, 'cancelled');
  }

  override expire(): void {
    this.queue.leave(this, 'timeout');
    this.waiter.onQueueTimeout();
  }
}

/**
 * One worker's part of the queue of a backend. A free slot goes to the oldest request of any worker. Each worker with
 * an older request reserves only one slot, so a blocked worker does not keep the others from the rest.
 */
export class BackendQueue {
  readonly #counts: QueueCounts;
  readonly #wheel: TimerWheel;
  /** Oldest first. */
  readonly #waiting = new Set<Place>();
  #isWatching = false;

  constructor(counts: QueueCounts, wheel: TimerWheel) {
    this.#counts = counts;
    this.#wheel = wheel;
  }

  get isEmpty(): boolean {
    return this.#waiting.size === 0;
  }

  /** Returns an active or a waiting place, or undefined if the queue is full. `waitedMs` is deducted from the timeout, down to a quarter. */
  enter(
    waiter: Waiter,
    upstream: QueuedUpstream,
    { queueSize, queueTimeoutMs }: Concurrency,
    waitedMs = 0,
  ): Place | undefined {
    const place = new Place(this, waiter, upstream);
    if (this.#takeSlot(upstream, this.#counts.waiting)) return place;
    const ticket = this.#counts.enqueue(queueSize);
    if (ticket === undefined) {
      this.#counts.record('full', 0);
      return undefined;
    }
    place.state = 'waiting';
    place.ticket = ticket;
    place.sinceMs = this.#wheel.now();
    this.#waiting.add(place);
    this.#wheel.arm(place, Math.ceil(Math.max(queueTimeoutMs - waitedMs, queueTimeoutMs / 4)));
    if (!this.#isWatching) void this.#watch();
    // A slot may have been released before the request was counted as waiting.
    else if (this.#waiting.size === 1) this.#counts.wake();
    return place;
  }

  leave(place: Place, result: QueueResult): void {
    if (place.state === 'active') this.#counts.releaseSlot();
    else if (place.state === 'waiting') this.#dequeue(place, result);
    place.state = 'left';
  }

  /** Called when a revision is served, which may bring endpoints or other settings. */
  update(current: (upstream: QueuedUpstream) => QueuedUpstream): void {
    for (const place of this.#waiting) place.upstream = current(place.upstream);
    this.#counts.wake();
  }

  #takeSlot({ target, concurrency }: QueuedUpstream, reserved: number): boolean {
    const { maxRequests = Infinity, waitsForEndpoints = false } = concurrency ?? {};
    // A request that cannot be sent fails at once, so it need not wait for its turn.
    if (target.endpointCount === 0) return !waitsForEndpoints && this.#counts.takeSlot(Infinity);
    return this.#counts.takeSlot(maxRequests - reserved);
  }

  #dequeue(place: Place, result: QueueResult): void {
    this.#waiting.delete(place);
    this.#wheel.remove(place);
    const [oldest] = this.#waiting;
    this.#counts.dequeue(oldest?.ticket);
    place.waitedMs = this.#wheel.now() - place.sinceMs;
    this.#counts.record(result, place.waitedMs);
  }

  async #watch(): Promise<void> {
    this.#isWatching = true;
    try {
      await Promise.resolve();
      while (this.#waiting.size > 0) {
        const seen = this.#counts.signal;
        this.#admit();
        await this.#counts.changeOf(seen, RECHECK_MS);
      }
    } finally {
      this.#isWatching = false;
    }
  }

  #admit(): void {
    for (const place of this.#waiting) {
      if (!this.#takeSlot(place.upstream, this.#counts.workersAhead(place.ticket))) return;
      this.#dequeue(place, 'admitted');
      place.state = 'active';
      place.waiter.onAdmitted(place.upstream.target);
    }
  }
}
