const MAX_ALLOWANCE = 64;

/**
 * How many connections or datagrams to take per level-triggered event. Usually there is only one, and trying
 * for a second costs 50 % more. A socket that is ready in consecutive rounds gets a growing allowance.
 */
export class ReadAllowance {
  #count = 1;
  #round = -1;

  take(round: number): number {
    this.#count = round - this.#round <= 1 ? Math.min(this.#count * 1.5, MAX_ALLOWANCE) : 1;
    this.#round = round;
    return Math.floor(this.#count);
  }

  /** Records that the socket was drained after `count` items. */
  emptied(count: number): void {
    this.#count = Math.max(count / 2, 1);
  }
}
