/** The bandwidth limit of a response. */
export interface ResponsePace {
  readonly bytesPerSecond: number;
  /** The limit starts after this many bytes. */
  readonly afterBytes: number;
}

/** Sending waits until this many ms of allowance have accumulated, which avoids tiny writes. */
const TURN_MS = 100;
/**
 * The burst limit: unused allowance accumulates for at most this long while the client or backend is slow.
 */
const MAX_SAVED_MS = 1000;

/** A token bucket that counts how many bytes of a response may be sent now. */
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

  /** The time until a full `TURN_MS` of allowance, and at least one byte, is available. */
  waitMs(now: number): number {
    return (Math.max(1, this.#bytesPerMs * TURN_MS) - this.available(now)) / this.#bytesPerMs;
  }
}
