/** The bandwidth limit of a response. */
export interface ResponsePace {
  readonly bytesPerSecond: number;
  /** The limit starts after this many bytes. */
  readonly afterBytes: number;
}

/** Bytes are sent once a tenth of a second's allowance has accumulated. */
const TURN_MS = 100;
/** A slow client or backend may catch up by at most this much time. */
const MAX_SAVED_MS = 1000;

/** How many bytes of a response may be sent by now. */
export class ByteAllowance {
  readonly #bytesPerMs: number;
  #bytes: number;
  #filledAt: number;

  constructor({ bytesPerSecond, afterBytes }: ResponsePace, now: number) {
    this.#bytesPerMs = bytesPerSecond / 1000;
    this.#bytes = afterBytes + this.#bytesPerMs * TURN_MS;
    this.#filledAt = now;
  }

  available(now: number): number {
    const most = this.#bytesPerMs * MAX_SAVED_MS;
    if (this.#bytes < most)
      this.#bytes = Math.min(most, this.#bytes + (now - this.#filledAt) * this.#bytesPerMs);
    this.#filledAt = now;
    return Math.floor(this.#bytes);
  }

  take(bytes: number): void {
    this.#bytes -= bytes;
  }

  /** The time until sending again is worthwhile, for at least one byte. */
  waitMs(now: number): number {
    return (Math.max(1, this.#bytesPerMs * TURN_MS) - this.available(now)) / this.#bytesPerMs;
  }
}
