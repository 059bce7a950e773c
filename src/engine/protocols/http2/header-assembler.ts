import {
  ENHANCE_YOUR_CALM,
  FLAG_END_HEADERS,
  FLAG_END_STREAM,
  FLAG_PADDED,
  FLAG_PRIORITY,
  MAX_WINDOW,
  NO_ERROR,
  PROTOCOL_ERROR,
} from './frame.js';
import type { Payload } from './frame-reader.js';
import { copyBytes } from '../../transport/copy-bytes.js';

/** The maximum size of a decoded header block in bytes. A larger one fails its message. */
export const MAX_HEADER_LENGTH = 65_536;
/**
 * An oversized block must still be decoded to keep the HPACK dynamic table in sync. Past this size, the
 * connection is closed instead.
 */
const MAX_BLOCK_LENGTH = 4 * MAX_HEADER_LENGTH;
const NONE: Buffer = Buffer.alloc(0);

/**
 * Assembles header blocks that are split into HEADERS and CONTINUATION frames (RFC 9113 §4.3, §6.2, §6.10).
 * Once {@link complete}, the block is `[start, end)` of `buffer`, valid until the next frame.
 */
export class HeaderAssembler {
  /** The stream whose block is not complete, or 0. */
  stream = 0;
  complete = false;
  /** The block ends its stream. */
  endsStream = false;
  /**
   * The stream's priority names itself as its dependency, which is a stream error (RFC 7540 §5.3.1). Priority
   * is ignored otherwise.
   */
  selfDependent = false;
  buffer = NONE;
  start = 0;
  end = 0;

  #held = NONE;
  #length = 0;

  /** Starts a block with a HEADERS frame. @returns a connection error code, or `NO_ERROR`. */
  begin(flags: number, id: number, payload: Payload): number {
    const { buffer } = payload;
    let { start, end } = payload;
    if (flags & FLAG_PADDED) end -= buffer[start++] ?? 0;
    if (flags & FLAG_PRIORITY) {
      this.selfDependent = start + 4 <= end && dependencyAt(buffer, start) === id;
      start += 5;
    } else this.selfDependent = false;
    if (start > end || start > payload.end) return PROTOCOL_ERROR;
    this.endsStream = (flags & FLAG_END_STREAM) !== 0;
    this.complete = (flags & FLAG_END_HEADERS) !== 0;
    if (this.complete) {
      this.buffer = buffer;
      this.start = start;
      this.end = end;
      return NO_ERROR;
    }
    this.stream = id;
    this.#length = 0;
    return this.#collect(buffer, start, end);
  }

  /** Appends a CONTINUATION frame. @returns a connection error code, or `NO_ERROR`. */
  go(flags: number, { buffer, start, end }: Payload): number {
    if (this.stream === 0) return PROTOCOL_ERROR;
    const error = this.#collect(buffer, start, end);
    if (error !== NO_ERROR || (flags & FLAG_END_HEADERS) === 0) return error;
    this.complete = true;
    this.stream = 0;
    this.buffer = this.#held;
    this.start = 0;
    this.end = this.#length;
    this.#held = NONE;
    return NO_ERROR;
  }

  /** CVE-2024-27983: an endless block must not consume unbounded memory. */
  #collect(source: Buffer, start: number, end: number): number {
    const length = this.#length + end - start;
    if (length > MAX_BLOCK_LENGTH) return ENHANCE_YOUR_CALM;
    if (length > this.#held.length) {
      const larger = Buffer.allocUnsafe(Math.max(length, this.#held.length * 2));
      copyBytes(this.#held, larger, 0, 0, this.#length);
      this.#held = larger;
    }
    copyBytes(source, this.#held, this.#length, start, end);
    this.#length = length;
    return NO_ERROR;
  }
}

/** The stream that a PRIORITY section depends on. */
export function dependencyAt(buffer: Buffer, at: number): number {
  return buffer.readUInt32BE(at) & MAX_WINDOW;
}
