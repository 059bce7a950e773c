import { IdleWatch, type Carrier } from '../../base/time/idle-watch.js';
import { Timer, type TimerWheel } from '../../base/time/timer-wheel.js';

/** The object that waits for the deadlines. */
export interface DeadlineOwner {
  /** A deadline may have passed. The owner checks which one, and arms the timer again. */
  onDeadline(deadlines: Deadlines, now: number): void;
}

/** The deadlines of an exchange, in ms of `performance.now()`. 0 means unset. */
export class Deadlines extends Timer {
  /** The deadline of the whole request. */
  request = 0;
  attempt = 0;
  /** The deadline for the attempt's response head. */
  head = 0;
  /** The deadline for the backend to accept more of the body. */
  drain = 0;
  /** End of the pause before a retry. */
  retry = 0;
  readonly #owner: DeadlineOwner;
  readonly #now: () => number;

  constructor(owner: DeadlineOwner, now: () => number) {
    super();
    this.#owner = owner;
    this.#now = now;
  }

  override expire(): void {
    this.#owner.onDeadline(this, this.#now());
  }
}

/** Puts the deadlines of exchanges on a worker's timer wheel. */
export class DeadlineTimers {
  readonly wheel: TimerWheel;

  constructor(wheel: TimerWheel) {
    this.wheel = wheel;
  }

  create(owner: DeadlineOwner): Deadlines {
    return new Deadlines(owner, this.wheel.now);
  }

  /** Arms the timer for the earliest deadline. */
  arm(deadlines: Deadlines, now: number): void {
    const { request, attempt, head, drain, retry } = deadlines;
    const due = earlier(earlier(request, attempt), earlier(earlier(head, drain), retry));
    if (due > 0) this.wheel.arm(deadlines, Math.max(due - now, 0));
  }

  watchIdleness(carrier: Carrier, idleMs: number): IdleWatch {
    return new IdleWatch(carrier, this.wheel, idleMs);
  }

  cancel(deadlines: Deadlines): void {
    this.wheel.remove(deadlines);
  }
}

export function isDue(due: number, now: number): boolean {
  return due > 0 && due <= now;
}

/** The earlier of two points in time, where 0 means unset. */
function earlier(a: number, b: number): number {
  return a === 0 || (b > 0 && b < a) ? b : a;
}
