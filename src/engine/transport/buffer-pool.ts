/**
 * The buffers that connections read into and that HTTP/2 writes frames from.
 *
 * - A connection owns its buffer while it reads into it and while the chunks that it has passed on are `WRITTEN`.
 * - A chunk whose write is `PENDING` pins the whole buffer. If the chunk is not the last of its message, the connection
 *   waits for the write to finish and continues with the same buffer.
 * - If the chunk is the last (`BodyChunk.pooled`), the connection continues at once with another buffer. A writer that
 *   can detect the drain becomes the owner until then. Otherwise the buffer is left to the garbage collector.
 * - No code may keep a view of a buffer that it has released. In the checking mode, all such views become empty, and
 *   copying from them throws.
 */
import { poison, POISON_BYTE, Pool, type Pooled, violation } from './pool.js';

/** The space before the bytes that are read, for a rewritten head or a chunk size line. */
export const HEADROOM = 1024;
/** The maximum size of one read. This size performed best in bulk transfer measurements. */
export const READ_BYTES = 64 * 1024;
/** The maximum size of one read of a response. Most scripts and images then need only one read and one write. */
export const WIDE_READ_BYTES = 128 * 1024;
/** The space after the bytes that are read, for the end of a chunk and the last chunk. */
export const TAILROOM = 16;

/** Each thread keeps at most 16 MiB of free buffers. */
const FREE_LIMIT = 128;
const FULL_BYTES = HEADROOM + WIDE_READ_BYTES + TAILROOM;

export class PooledBuffer implements Pooled {
  owner: object | undefined = undefined;
  leases = 0;
  /** The whole buffer, starting with the headroom. */
  readonly full: Buffer<ArrayBuffer>;
  /** The view that is passed to `readInto`. It starts after the headroom. */
  readonly readBuffer: Buffer;
  /** The larger view for responses. Pages that are never read into take no memory. */
  readonly wideReadBuffer: Buffer;

  constructor(full: Buffer<ArrayBuffer>) {
    this.full = full;
    this.readBuffer = full.subarray(HEADROOM, HEADROOM + READ_BYTES);
    this.wideReadBuffer = full.subarray(HEADROOM, HEADROOM + WIDE_READ_BYTES);
  }
}

export interface BufferPoolOptions {
  /** The size of `full`. The default fits a wide read with room on both sides. */
  readonly bytes?: number;
  readonly limit?: number;
  readonly isChecking?: boolean;
}

export class BufferPool extends Pool<PooledBuffer> {
  readonly #bytes: number;
  /** The memory of poisoned buffers. It is never freed, so that a late write by native code is detected. */
  readonly #retired: Buffer<ArrayBuffer>[] = [];

  constructor({ bytes = FULL_BYTES, limit = FREE_LIMIT, isChecking }: BufferPoolOptions = {}) {
    super(limit, isChecking);
    this.#bytes = bytes;
  }

  protected override create(): PooledBuffer {
    const memory = this.#retired.pop();
    if (memory && (memory[0] !== POISON_BYTE || !memory.subarray(1).equals(memory.subarray(0, -1))))
      throw violation('a buffer was written to after its release');
    return new PooledBuffer(memory ?? Buffer.allocUnsafeSlow(this.#bytes));
  }

  protected override retire(buffer: PooledBuffer): void {
    // The transfer keeps the memory where it is, and detaches every view of it.
    this.#retired.push(Buffer.from(buffer.full.buffer.transfer()).fill(POISON_BYTE));
    poison(buffer);
  }
}
