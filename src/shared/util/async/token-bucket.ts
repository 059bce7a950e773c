import type { Clock } from './clock.js';

export interface RateLimit {
  readonly perSecond: number;
  /** How many requests may be sent at once after an idle period. */
  readonly burst: number;
}

/** Allows `burst` units at once, and `perSecond` in the long run. */
export class TokenBucket {
  readonly #limit: RateLimit;
  readonly #clock: Pick<Clock, 'now'>;
  #tokens: number;
  #filledAt: number;

  constructor(limit: RateLimit, clock: Pick<Clock, 'now'> = performance) {
    this.#limit = limit;
    this.#clock = clock;
    this.#tokens = limit.burst;
    this.#filledAt = clock.now();
  }

  tryTake(): boolean {
    this.#fill();
    if (this.#tokens < 1) return false;
    this.#tokens -= 1;
    return true;
  }

  /** Takes a token, and returns how long to wait before using it. Later callers wait longer. */
  reserveMs(): number {
    this.#fill();
    this.#tokens -= 1;
    return (Math.max(0, -this.#tokens) / this.#limit.perSecond) * 1000;
  }

  /** Returns false once the bucket is overdrawn. It reads the clock only then, so the usual call costs one subtraction. */
  spend(amount = 1): boolean {
    this.#tokens -= amount;
    if (this.#tokens < 0) this.#fill();
    return this.#tokens >= 0;
  }

  /** Returns tokens to the bucket. */
  earn(amount: number): void {
    this.#tokens = Math.min(this.#limit.burst, this.#tokens + amount);
  }

  #fill(): void {
    const now = this.#clock.now();
    const { perSecond, burst } = this.#limit;
    this.#tokens = Math.min(burst, this.#tokens + (Math.max(0, now - this.#filledAt) / 1000) * perSecond);
    this.#filledAt = now;
  }
}
