import { doubledMs } from '../../shared/util/async/backoff.js';
import { monotonicMs } from './monotonic.js';

/** After this long without an accepted connection, the kernel has had to repeat a SYN. */
export const SLOW_CONNECT_MS = 1_000;
/** How long an endpoint is avoided. The time doubles with each failed trial. */
const FIRST_AVOIDED_MS = 1_000;
const MAX_AVOIDED_MS = 10_000;

/**
 * Whether an endpoint accepts the connections of this worker. An endpoint that refuses or ignores them is avoided for a
 * short time. Then one connection at a time is let through as a trial, and the first that succeeds ends the avoidance.
 */
export class Reachability {
  readonly #now: () => number;
  #connecting = 0;
  /** Consecutive periods of avoidance. */
  #failures = 0;
  #avoidedUntil = 0;
  /** The time that connections have waited since the last verdict: up to `#countedAt`, and on while any is waiting. */
  #waitedMs = 0;
  #countedAt = 0;

  constructor(now: () => number = monotonicMs) {
    this.#now = now;
  }

  /** The latest verdict was a failure, however long ago. */
  get hasFailed(): boolean {
    return this.#failures > 0;
  }

  /** Does not read the clock while the endpoint is reachable and no connection is being opened. */
  get isAvoided(): boolean {
    if (this.#connecting === 0) return this.#failures > 0 && this.#now() < this.#avoidedUntil;
    return this.#failures > 0 || this.#waitedMs + this.#now() - this.#countedAt >= SLOW_CONNECT_MS;
  }

  /** A connection is being opened. `endConnecting` must follow exactly once, after the verdict if there is one. */
  beginConnecting(): void {
    this.#count();
    this.#connecting++;
  }

  /** Connections that are abandoned count by their waiting time, so that impatient clients cannot hide a silent endpoint. */
  endConnecting(): void {
    this.#count();
    this.#connecting--;
    if (this.#waitedMs >= SLOW_CONNECT_MS) this.failed();
  }

  succeeded(): void {
    this.#count();
    this.#waitedMs = 0;
    this.#failures = 0;
    this.#avoidedUntil = 0;
  }

  /** Failures during a period of avoidance do not extend it. */
  failed(): void {
    this.#count();
    this.#waitedMs = 0;
    if (this.#countedAt < this.#avoidedUntil) return;
    this.#avoidedUntil = this.#countedAt + doubledMs(this.#failures++, FIRST_AVOIDED_MS, MAX_AVOIDED_MS);
  }

  #count(): void {
    const now = this.#now();
    if (this.#connecting > 0) this.#waitedMs += now - this.#countedAt;
    this.#countedAt = now;
  }
}
