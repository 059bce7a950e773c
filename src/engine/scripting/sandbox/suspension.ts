/** Protects a worker from a filter that keeps timing out. */

const MAX_TIMEOUTS = 5;
/** The count and the backoff start again after this time without a timeout or a suspension. */
const QUIET_MS = 10_000;
const FIRST_MS = 1000;
const LONGEST_MS = 60_000;
/** About 1 ms. */
const MIN_REFUELS = 10;

/**
 * A suspended filter loses its time allowance: a call fails closed as soon as it needs much more work than any successful
 * one. Refusing all calls would let one client with a slow input close the route for everybody. Work is counted in fuel,
 * which does not depend on the load of the machine.
 */
export class Suspension {
  #timeouts = 0;
  #quietSince = -Infinity;
  /** 0 while the filter is not suspended. */
  #until = 0;
  #allowance = MIN_REFUELS;

  /** The refuels that the next call may use. */
  get maxRefuels(): number {
    if (this.#until !== 0 && performance.now() >= this.#until) this.#until = 0;
    if (this.#until === 0) return Infinity;
    // Each further suspension halves the allowance, or one success near the time limit would make them all ineffective.
    return Math.max(MIN_REFUELS, this.#allowance / 2 ** (this.#timeouts - MAX_TIMEOUTS));
  }

  succeeded(refuels: number): void {
    if (this.#until === 0) this.#allowance = Math.max(this.#allowance, 2 * refuels);
  }

  /** Returns the length in ms of the suspension that this timeout begins, if any. */
  timedOut(): number | undefined {
    if (this.#until !== 0) return undefined;
    const now = performance.now();
    this.#timeouts = now - this.#quietSince > QUIET_MS ? 1 : this.#timeouts + 1;
    this.#quietSince = now;
    if (this.#timeouts < MAX_TIMEOUTS) return undefined;
    const lengthMs = Math.min(FIRST_MS * 2 ** (this.#timeouts - MAX_TIMEOUTS), LONGEST_MS);
    this.#quietSince = this.#until = now + lengthMs;
    return lengthMs;
  }
}
