/** The bandwidth limit of a response. */
export interface ResponsePace {
  readonly bytesPerSecond: number;
  /** So many bytes may go as fast as they can before that. */
  readonly afterBytes: number;
}

/** Bytes are let go when a tenth of a second's worth has gathered. */
const TURN_MS = 100;
/** A client or backend that was slow may catch up with as much. */
const MAX_SAVED_MS = 1000;

/** How many bytes of a response may go by now. */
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

  /** Until it pays to send again; one byte at least. */
  waitMs(now: number): number {
    return (Math.max(1, this.#bytesPerMs * TURN_MS) - this.available(now)) / this.#bytesPerMs;
  }
}
