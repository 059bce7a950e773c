import { limitReceiveBuffer, releaseReceiveBuffer } from './tcp-info.js';
import type { Connection } from './transport.js';

/** The kernel doubles this for its own overhead. It is also the default of `net.core.rmem_max`. */
const LIMIT_BYTES = 208 * 1024;
/** With a longer round trip, the limit would allow less than 1 Gbit/s. */
const NEAR_MICROS = 1_500;
/** A response that is passed on at 500 Mbit/s for so long may be held back by the limit. */
const FAST = { bytes: 32 * 1024 * 1024, ms: 500 };

/**
 * Limits what the kernel reads ahead from a nearby backend. Linux grows a receive buffer to several MiB during any short
 * burst and never shrinks it, so it would stay full for as long as a slow client downloads.
 */
export class ReceiveLimit {
  readonly #connection: Pick<Connection, 'fd'>;
  #bytes = 0;
  #sinceMs = 0;

  private constructor(connection: Pick<Connection, 'fd'>) {
    this.#connection = connection;
  }

  /** Call it when the connection is established. A distant backend needs its buffer, and gets no limit. */
  static apply(connection: Pick<Connection, 'fd'> | undefined): ReceiveLimit | undefined {
    return connection && limitReceiveBuffer(connection.fd ?? -1, LIMIT_BYTES, NEAR_MICROS)
      ? new ReceiveLimit(connection)
      : undefined;
  }

  /** Only the bytes of one response count. */
  restart(): void {
    this.#bytes = 0;
  }

  /** Counts a read. Returns true if the limit was lifted: the connection must then not serve another client. */
  liftsAfter(bytes: number, nowMs: number): boolean {
    if (this.#bytes === 0 || nowMs - this.#sinceMs > FAST.ms) [this.#bytes, this.#sinceMs] = [0, nowMs];
    this.#bytes += bytes;
    if (this.#bytes < FAST.bytes) return false;
    this.#bytes = 0;
    return releaseReceiveBuffer(this.#connection.fd ?? -1);
  }
}
