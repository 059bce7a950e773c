import { DEFAULT_WINDOW } from './frame.js';
import type { FrameWriter } from './frame-writer.js';

/**
 * The receive window of the connection. It is refilled as data arrives rather than as it is consumed, so a
 * paused stream does not block the others.
 */
const CONNECTION_WINDOW = 16 * 1024 * 1024;
/** The total growth allowed for all receive windows beyond their initial size, and the limit for a single stream. */
const GROWTH = 1_835_008;
const MAX_STREAM_WINDOW = 1_048_576;

/**
 * Inbound flow control of one connection (RFC 9113 §5.2): the connection's window, and how far the windows of its
 * streams may grow.
 */
export class ReceiveFlow {
  readonly #writer: Pick<FrameWriter, 'windowUpdate'>;
  #window = CONNECTION_WINDOW;
  /** The bytes received since the last window update. */
  #credit = 0;
  /** By how much the windows of the open streams have grown. */
  #grown = 0;

  constructor(writer: Pick<FrameWriter, 'windowUpdate'>) {
    this.#writer = writer;
  }

  /** Opens the connection's window to its full size, as part of our connection preface. */
  open(): void {
    this.#writer.windowUpdate(0, CONNECTION_WINDOW - DEFAULT_WINDOW);
  }

  /** @returns false when the peer has sent more than it may. */
  receive(length: number): boolean {
    this.#window -= length;
    if (this.#window < 0) return false;
    this.#credit += length;
    if (this.#credit * 2 >= CONNECTION_WINDOW) {
      this.#writer.windowUpdate(0, this.#credit);
      this.#window += this.#credit;
      this.#credit = 0;
    }
    return true;
  }

  /** Grows a stream's window from its current size of `limit` bytes. @returns the increase. */
  grow(limit: number): number {
    const growth = Math.min(limit, MAX_STREAM_WINDOW - limit, GROWTH - this.#grown);
    if (growth <= 0) return 0;
    this.#grown += growth;
    return growth;
  }

  /** Returns a closed stream's growth to the connection's allowance. `limit` is its final window size. */
  release(limit: number): void {
    this.#grown -= limit - DEFAULT_WINDOW;
  }
}
