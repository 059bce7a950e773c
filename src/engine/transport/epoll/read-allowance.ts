const MOST = 64;

/**
 * How many connections or datagrams to take for an event that is repeated as long as one waits. Mostly there is one, and
 * asking for another costs half as much again; a socket that is ready round after round gets more and more.
 */
export class ReadAllowance {
  #count = 1;
  #round = -1;

  take(round: number): number {
    this.#count = round - this.#round <= 1 ? Math.min(this.#count * 1.5, MOST) : 1;
    this.#round = round;
    return Math.floor(this.#count);
  }

  /** Nothing more waited after so many. */
  emptied(count: number): void {
    this.#count = Math.max(count / 2, 1);
  }
}
