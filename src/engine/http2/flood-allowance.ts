/**
 * A token bucket for frames that are harmful in bulk: `burst` at once, and `perSecond` sustained. The clock
 * is read only when the allowance seems used up, so harmless traffic costs one decrement.
 */
export class FloodAllowance {
  readonly #burst: number;
  readonly #perSecond: number;
  readonly #now: () => number;
  #left: number;
  #filledAt: number;

  /** @param now clock in ms. */
  constructor(burst: number, perSecond: number, now: () => number = () => performance.now()) {
    this.#burst = burst;
    this.#perSecond = perSecond;
    this.#now = now;
    this.#left = burst;
    this.#filledAt = now();
  }

  /** @returns false if the peer has exceeded its allowance. */
  spend(amount = 1): boolean {
    this.#left -= amount;
    return this.#left >= 0 || this.#refill();
  }

  /** Restores allowance after the peer did useful work. */
  earn(amount: number): void {
    if (this.#left < this.#burst) this.#left = Math.min(this.#burst, this.#left + amount);
  }

  #refill(): boolean {
    const now = this.#now();
    this.#left = Math.min(this.#burst, this.#left + ((now - this.#filledAt) / 1000) * this.#perSecond);
    this.#filledAt = now;
    return this.#left >= 0;
  }
}
