import { IdleWatch, type Carrier } from './idle-watch.js';
import { Timer, type TimerWheel } from './timer-wheel.js';

/** The object that waits for the deadlines. */
export interface DeadlineOwner {
  /** One of them may be over: the owner looks which, and arms again. */
  onDeadline(deadlines: Deadlines, now: number): void;
}

/** The points in time that an exchange waits for, in ms of `performance.now()`; 0: not awaited. */
export class Deadlines extends Timer {
  /** Of the whole request. */
  request = 0;
  attempt = 0;
  /** Of the attempt's response head. */
  head = 0;
  /** By when the backend has to take more of the body. */
  drain = 0;
  /** End of the pause before a retry. */
  retry = 0;
  owner: DeadlineOwner | undefined = undefined;
  readonly #now: () => number;

  constructor(now: () => number) {
    super();
    this.#now = now;
  }

  override expire(): void {
    this.owner?.onDeadline(this, this.#now());
  }
}

/** More than these wait at the same time only in a burst. */
const MAX_KEPT = 1024;

/**
 * Lends deadlines to exchanges, one after the other: in the wheel they stay where they are, so that the next exchange
 * arms them by writing a number.
 */
export class DeadlinePool {
  readonly wheel: TimerWheel;
  readonly #free: Deadlines[] = [];

  constructor(wheel: TimerWheel) {
    this.wheel = wheel;
  }

  take(owner: DeadlineOwner): Deadlines {
    const deadlines = this.#free.pop() ?? new Deadlines(this.wheel.now);
    deadlines.owner = owner;
    return deadlines;
  }

  /** Waits for the earliest. */
  arm(deadlines: Deadlines, now: number): void {
    const { request, attempt, head, drain, retry } = deadlines;
    const due = earlier(earlier(request, attempt), earlier(earlier(head, drain), retry));
    if (due > 0) this.wheel.arm(deadlines, Math.max(due - now, 0));
  }

  watchIdleness(carrier: Carrier, idleMs: number): IdleWatch {
    return new IdleWatch(carrier, this.wheel, idleMs);
  }

  /** Nothing is awaited any more. */
  give(deadlines: Deadlines): void {
    deadlines.owner = undefined;
    deadlines.request = 0;
    deadlines.attempt = 0;
    deadlines.head = 0;
    deadlines.drain = 0;
    deadlines.retry = 0;
    if (this.#free.length < MAX_KEPT) {
      this.wheel.disarm(deadlines);
      this.#free.push(deadlines);
    } else this.wheel.remove(deadlines);
  }
}

export function isDue(due: number, now: number): boolean {
  return due > 0 && due <= now;
}

/** The earlier of two points in time, where 0 means unset. */
function earlier(a: number, b: number): number {
  return a === 0 || (b > 0 && b < a) ? b : a;
}
