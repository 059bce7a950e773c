import { memoryBudget } from '../../shared/util/memory-budget.js';
import { limitReceiveBuffer, releaseReceiveBuffer } from './tcp-info.js';
import type { Connection } from './transport.js';

/** The kernel doubles this for its own overhead. It is also the default of `net.core.rmem_max`. */
const LIMIT_BYTES = 208 * 1024;
/** With a longer round trip, the limit would allow less than 1 Gbit/s. */
const NEAR_MICROS = 1_500;
/** A response that is passed on at 500 Mbit/s for so long may be held back by the limit. */
const FAST = { bytes: 32 * 1024 * 1024, ms: 500 };
/** A client that holds up reading for this long is slow. It is less than the wait that lifts the client's own limit. */
const SLOW_MS = 40;
/** A smaller response fits into the limited buffer, and lifting the limit would only cost its connection. */
const LARGE_BYTES = 512 * 1024;

/**
 * Limits what the kernel reads ahead from a nearby backend. Linux grows a receive buffer to several MiB during any short
 * burst and never shrinks it, so it would stay full for as long as a slow client downloads. The limit is lifted for a
 * fast response, and for as many slow ones as the budget allows, so that their backends can finish writing.
 */
export class ReceiveLimit {
  /** The buffer may have grown, so the connection must not serve another client. */
  isLifted = false;
  readonly #connection: Pick<Connection, 'fd'>;
  #bytes = 0;
  #responseBytes = 0;
  #sinceMs = 0;
  #pausedAtMs = 0;
  #isCounted = false;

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
    this.#responseBytes = 0;
  }

  onRead(bytes: number, nowMs: number): void {
    if (this.#bytes === 0 || nowMs - this.#sinceMs > FAST.ms) {
      this.#bytes = 0;
      this.#sinceMs = nowMs;
    }
    this.#bytes += bytes;
    this.#responseBytes += bytes;
    if (this.#bytes < FAST.bytes) return;
    this.#bytes = 0;
    this.#lift();
  }

  onPause(nowMs: number): void {
    this.#pausedAtMs = nowMs;
  }

  /** The kernel grows the buffer during the reads that follow. */
  onResume(nowMs: number): void {
    if (this.#isCounted || this.#responseBytes < LARGE_BYTES || nowMs - this.#pausedAtMs < SLOW_MS) return;
    this.#isCounted = memoryBudget.takeLargeSocket();
    if (this.#isCounted) this.#lift();
    if (!this.isLifted) this.release();
  }

  /** Called when the buffer is empty or gone. */
  release(): void {
    if (this.#isCounted) memoryBudget.returnLargeSocket();
    this.#isCounted = false;
  }

  #lift(): void {
    this.isLifted ||= releaseReceiveBuffer(this.#connection.fd ?? -1);
  }
}
