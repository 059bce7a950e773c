/**
 * The counting period, chosen to cover common servers' limits: Netty counts resets over 30 s, Jetty over 1 s,
 * and nghttp2 allows 33 a second in the long run.
 */
const PERIOD_MS = 30_000;

/**
 * Counts the streams that the gateway has reset on one backend connection, in the current and the previous
 * period. Servers treat many resets as an attack (CVE-2023-44487) and close the connection, which fails every
 * client's streams.
 */
export class RecentResets {
  readonly #now: () => number;
  #current = 0;
  #previous = 0;
  #periodEnd = 0;

  constructor(now: () => number) {
    this.#now = now;
  }

  /** Reads the clock only if there has been a reset. */
  get count(): number {
    if (this.#current + this.#previous > 0) this.#advance();
    return this.#current + this.#previous;
  }

  add(): void {
    this.#advance();
    this.#current++;
  }

  #advance(): void {
    const now = this.#now();
    if (now < this.#periodEnd) return;
    const isAdjacent = now < this.#periodEnd + PERIOD_MS;
    this.#previous = isAdjacent ? this.#current : 0;
    this.#current = 0;
    this.#periodEnd = (isAdjacent ? this.#periodEnd : now) + PERIOD_MS;
  }
}
