import type { PooledBuffer } from '../../../transport/buffer-pool.js';
import { copyBytes } from '../../../transport/copy-bytes.js';

/**
 * A range of body bytes passing through an exchange. It is decoded payload, never chunk framing or DATA frame
 * headers.
 *
 * A chunk is a view that its producer owns and reuses for the next range, so it must never be retained. Its
 * bytes may be read during the call that it is passed to. After that:
 * - If the callee returns `WRITTEN`, it has finished with the bytes.
 * - If the callee returns `PENDING`, the bytes belong to it until it requests more (`resume`, `resumeBody`,
 *   `onUpstreamDrain`). Until then, the producer neither changes the buffer nor produces another chunk.
 * - If the callee returns `FAILED`, it accepts no more data.
 *
 * The callee may overwrite `roomBefore` and `roomAfter` bytes on either side of the range, so that a codec
 * can frame the payload without copying it. A producer whose buffer holds other data there sets them to 0.
 */
export class BodyChunk {
  buffer: Buffer = EMPTY;
  start = 0;
  end = 0;
  roomBefore = 0;
  roomAfter = 0;
  /** No further bytes and no trailer section follow. */
  last = false;
  /**
   * The chunk starts exactly where one of our HTTP/2 receive windows ended. If it is small, our flow control
   * probably split the sender's write, and more data is likely to follow.
   */
  isRemainder = false;
  /**
   * The pooled buffer that holds the bytes of a last chunk. A consumer that returns `PENDING` for the chunk
   * may take the buffer over from its owner, and release it once the bytes are sent.
   */
  pooled: PooledBuffer | undefined = undefined;

  get length(): number {
    return this.end - this.start;
  }

  /** Makes the chunk a view of `buffer[start, end)`, with no spare bytes that a callee may overwrite. */
  set(buffer: Buffer, start: number, end: number, last: boolean): this {
    this.buffer = buffer;
    this.start = start;
    this.end = end;
    this.roomBefore = 0;
    this.roomAfter = 0;
    this.last = last;
    this.isRemainder = false;
    this.pooled = undefined;
    return this;
  }

  /** Points the chunk at part of a pooled buffer. A callee may overwrite the rest of that buffer. */
  setPooled(pooled: PooledBuffer, start: number, end: number, last: boolean): this {
    const { full } = pooled;
    this.set(full, start, end, last);
    this.roomBefore = start;
    this.roomAfter = full.length - end;
    if (last) this.pooled = pooled;
    return this;
  }

  /** Makes the chunk empty. */
  clear(last: boolean): this {
    return this.set(EMPTY, 0, 0, last);
  }

  /** A view of the bytes, without a copy. */
  view(): Buffer {
    const { buffer, start, end } = this;
    // Avoid `subarray` if possible: creating a view costs as much as a small copy.
    return start === 0 && end === buffer.length ? buffer : buffer.subarray(start, end);
  }

  /** Copies the bytes to the target and returns their number. Throws if they do not fit. */
  copyTo(target: Buffer, at: number): number {
    return copyBytes(this.buffer, target, at, this.start, this.end) - at;
  }

  /** A copy of the bytes, for callers that retain them. */
  copy(): Buffer {
    return Buffer.from(this.view());
  }
}

const EMPTY = Buffer.alloc(0);
