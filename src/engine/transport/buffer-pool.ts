/**
 * The ownership rules for the buffers that connections read into.
 *
 * - The pool owns a buffer until `acquire` hands it to a backend connection, or to a client connection that is reading
 *   a body or a tunnel.
 * - The connection owns the buffer while it reads into it and while the chunks that it has passed on are `WRITTEN`.
 * - A chunk whose write is `PENDING` pins the whole buffer, which then belongs to that write. If the chunk is not the
 *   last of its message, the connection waits for the write to finish and continues with the same buffer.
 * - If the chunk is the last (`Chunk.pooled`), the connection continues immediately with another buffer. The pinned
 *   buffer belongs to the writer, which returns it to the pool once drained. A writer that cannot detect the drain, or
 *   whose connection breaks first, leaves the buffer to the garbage collector.
 * - No code may keep a view of a buffer that it has released.
 *
 * In debug mode, released buffers are filled with 0xDB and checked before reuse. A retained view then shows as garbage
 * in a response, and a late write fails the test.
 */

/** The space before the bytes that are read, for a rewritten head or a chunk size line. */
export const HEADROOM = 1024;
/** The maximum size of one read. This size performed best in bulk transfer measurements. */
export const READ_BYTES = 64 * 1024;
/** The maximum size of one read of a response. Most scripts and images then need only one read and one write. */
export const WIDE_READ_BYTES = 128 * 1024;
/** The space after the bytes that are read, for the end of a chunk and the last chunk. */
export const TAILROOM = 16;

const FILL = 0xdb;
/** Each thread keeps at most 16 MiB of free buffers. Further released buffers are left to the garbage collector. */
const FREE_LIMIT = 128;

export class PooledBuffer {
  /** The whole buffer, starting with the headroom. */
  readonly full = Buffer.allocUnsafeSlow(HEADROOM + WIDE_READ_BYTES + TAILROOM);
  /** The view that is passed to `readInto`. It starts after the headroom. */
  readonly readBuffer = this.full.subarray(HEADROOM, HEADROOM + READ_BYTES);
  /** The larger view for responses. Pages that are never read into take no memory. */
  readonly wideReadBuffer = this.full.subarray(HEADROOM, HEADROOM + WIDE_READ_BYTES);
  /** Maintained by the pool. */
  isFree = false;
}

export class BufferPool {
  readonly #debug: boolean;
  readonly #free: PooledBuffer[] = [];

  constructor(options: { readonly debug: boolean }) {
    this.#debug = options.debug;
  }

  /** Returns the most recently released buffer, which is the most likely to be in the CPU cache. */
  acquire(): PooledBuffer {
    const buffer = this.#free.pop();
    if (buffer === undefined) return new PooledBuffer();
    if (this.#debug) checkUntouched(buffer);
    buffer.isFree = false;
    return buffer;
  }

  /** A second release is ignored. It would be a bug that gives one buffer to two connections. */
  release(buffer: PooledBuffer): void {
    if (buffer.isFree) {
      if (this.#debug) throw new Error('a buffer was released twice');
      return;
    }
    buffer.isFree = true;
    if (this.#debug) buffer.full.fill(FILL);
    if (this.#free.length < FREE_LIMIT) this.#free.push(buffer);
  }
}

/** `TRICKSTER_DEBUG_BUFFERS=1` turns debug mode on; it costs a fill of the buffer for each release. */
export function debugBuffers(environment: Readonly<Record<string, string | undefined>>): boolean {
  return environment['TRICKSTER_DEBUG_BUFFERS'] === '1';
}

function checkUntouched({ full }: PooledBuffer): void {
  if (full[0] !== FILL || !full.subarray(1).equals(full.subarray(0, -1)))
    throw new Error('a buffer was written to after its release');
}
