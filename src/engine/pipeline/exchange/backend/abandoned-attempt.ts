import type { TimerWheel } from '../../../base/time/timer-wheel.js';
import { Pause } from '../attempts/attempts.js';
import type { QueueEntry } from '../queue/backend-queue.js';
import type { UpstreamStream } from './upstream.js';

/**
 * After its client disconnects, a request keeps its concurrency slot for at most `MAX_ABANDONED_MS`. Its
 * endpoint is checked every `ABANDONED_CHECK_MS` meanwhile.
 */
const MAX_ABANDONED_MS = 60_000;
const ABANDONED_CHECK_MS = 1_000;
/**
 * The delay before the backend connection of a disconnected client is half-closed. Some backends react by
 * closing the connection while they keep working, which would free the concurrency slot too early.
 */
const HALF_CLOSE_AFTER_MS = 2_000;

/**
 * Whether a request keeps its concurrency slot after its client has disconnected. Many backends keep working when the
 * connection closes, so freeing the slot would exceed their limit. HTTP/2 can cancel the request instead.
 */
export function keepsSlot({ endpoint, isConnecting, isSending }: UpstreamStream, entry: QueueEntry): boolean {
  return !isConnecting && !isSending && entry.protects(endpoint) && entry.target.isHttp2 !== true;
}

/** An attempt whose client has disconnected. It stays open and keeps its concurrency slot while the backend works. */
export class AbandonedAttempt {
  readonly stream: UpstreamStream;
  readonly #entry: QueueEntry;
  readonly #wheel: TimerWheel;
  #timer: Pause | undefined = undefined;

  constructor(stream: UpstreamStream, entry: QueueEntry, wheel: TimerWheel) {
    this.stream = stream;
    this.#entry = entry;
    this.#wheel = wheel;
  }

  /**
   * Calls `giveUp` when the wait for the backend is over, which may be at once. `isLate` means that the request's own
   * timeout has expired, of which `leftMs` remain now.
   */
  watch(leftMs: number, giveUp: (isLate: boolean) => void): void {
    const { stream } = this;
    const entry = this.#entry;
    const wheel = this.#wheel;
    entry.queue.abandon(entry);
    const endAt = wheel.now() + Math.min(leftMs, MAX_ABANDONED_MS);
    let halfCloseAt = wheel.now() + HALF_CLOSE_AFTER_MS;
    const timer = new Pause(() => {
      const restMs = endAt - wheel.now();
      if (restMs > 0 && entry.protects(stream.endpoint)) {
        wheel.arm(timer, Math.min(restMs, ABANDONED_CHECK_MS));
        if (wheel.now() < halfCloseAt) return;
        halfCloseAt = Infinity;
        stream.halfClose?.(leftMs - HALF_CLOSE_AFTER_MS);
      } else giveUp(restMs <= 0 && leftMs <= MAX_ABANDONED_MS);
    });
    this.#timer = timer;
    timer.expire();
  }

  stop(): void {
    if (this.#timer) this.#wheel.remove(this.#timer);
  }
}
