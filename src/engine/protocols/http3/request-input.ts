import type { RequestFault } from '../../../shared/causes/message-causes.js';
import type { MemoryLease } from '../../../shared/util/memory-budget.js';
import { MAX_HEADER_LENGTH } from '../http2/header-assembler.js';
import { HeaderBlock } from '../http2/header-block.js';
import type { RequestTemplate } from '../http2/request-head.js';
import { FrameReader, type FrameSink, type Treatment } from './frame-reader.js';
import { DATA, ERROR, HEADERS, isDefinedFrame } from './frames.js';
import { quicLease } from '../quic/quic-memory.js';
import { copyBytes } from '../../transport/copy-bytes.js';

export type Section = HeaderBlock<RequestTemplate | RequestFault>;

/** Smaller sections are covered by what a connection counts for. */
const LEASED_FROM_BYTES = 1024;
const TOO_LARGE: Section = new HeaderBlock([], false, true, undefined);

/** Takes the frames of a request stream apart: a head, a body, perhaps trailers (RFC 9114 section 4.1). */
export class RequestInput implements FrameSink {
  head: Section | undefined = undefined;
  trailers: Section | undefined = undefined;
  /** An error of the whole connection. */
  error: number | undefined = undefined;
  /** The memory budget has no room for a section. */
  isRefused = false;
  readonly #decode: (section: Buffer) => Section | undefined;
  readonly #frames = new FrameReader(this);
  #memory: MemoryLease | undefined = undefined;
  #bodyLength = 0;

  constructor(decode: (section: Buffer) => Section | undefined) {
    this.#decode = decode;
  }

  /** Returns how many bytes of the body were among those read. They are moved to the start of the buffer. */
  read(buffer: Buffer, length: number, isLast: boolean): number {
    this.#bodyLength = 0;
    this.#frames.read(buffer, 0, length);
    const isCutShort = this.isRefused || this.head === TOO_LARGE || this.trailers === TOO_LARGE;
    if (isLast && this.#frames.isWithinFrame && !isCutShort) this.error ??= ERROR.frame;
    return this.#bodyLength;
  }

  release(): void {
    this.#memory?.release();
  }

  onFrameStart(type: number, length: number): Treatment {
    if (this.error !== undefined) return 'stop';
    if (!isDefinedFrame(type)) return 'skip';
    if (this.trailers || (type !== HEADERS && (type !== DATA || !this.head))) {
      this.error = ERROR.frameUnexpected;
      return 'stop';
    }
    if (type === DATA) return 'pass';
    if (length > MAX_HEADER_LENGTH) this.#take(TOO_LARGE);
    else if (length < LEASED_FROM_BYTES || (this.#memory ??= quicLease()).grow(length)) return 'collect';
    else this.isRefused = true;
    return 'stop';
  }

  onFrame(_type: number, payload: Buffer): void {
    const section = this.#decode(payload);
    if (section) this.#take(section);
    else this.error = ERROR.decompression;
  }

  onPayload(buffer: Buffer, start: number, end: number): void {
    if (start !== this.#bodyLength) copyBytes(buffer, buffer, this.#bodyLength, start, end);
    this.#bodyLength += end - start;
  }

  #take(section: Section): void {
    if (this.head) this.trailers = section;
    else this.head = section;
  }
}
