import type { RequestFault } from '../../../shared/causes/message-causes.js';
import type { FieldList } from '../../pipeline/exchange/message/fields.js';
import type { BodyChunk } from '../../pipeline/exchange/body/body-chunk.js';
import { ChunkedDecoder } from './chunked-decoder.js';
import type { RawRequestHead } from './raw-heads.js';

const NONE = 0;
const LENGTH = 1;
const CHUNKED = 2;
const TUNNEL = 3;

/** Splits the bytes after a request head into body chunks. */
export class RequestBody {
  /** Valid after the framing was refused. */
  problem: RequestFault = 'chunk-invalid';
  /** The framing of a body on this connection was irregular. */
  irregular = false;
  trailers: FieldList | undefined = undefined;
  #form = NONE;
  #left = 0;
  #decoder: ChunkedDecoder | undefined = undefined;

  /** There is more of the body to come. */
  get active(): boolean {
    return this.#form !== NONE;
  }

  get tunnel(): boolean {
    return this.#form === TUNNEL;
  }

  /** The number of bytes remaining, or -1 if it is unknown. */
  get left(): number {
    return this.#form === LENGTH ? this.#left : this.#form === NONE ? 0 : -1;
  }

  begin(head: RawRequestHead): void {
    this.trailers = undefined;
    if (head.chunked) {
      this.#form = CHUNKED;
      this.#decoder ??= new ChunkedDecoder('request');
      this.#decoder.reset();
    } else {
      this.#form = head.contentLength > 0 ? LENGTH : NONE;
      this.#left = head.contentLength;
    }
  }

  beginTunnel(): void {
    this.#form = TUNNEL;
  }

  stop(): void {
    this.#form = NONE;
  }

  /**
   * Consumes the body's bytes from `buffer[start, end)` and points `chunk` at their payload. Returns the
   * offset after them, or -1 with `problem` set. If trailers follow, the chunk is not marked as the last.
   */
  read(buffer: Buffer, start: number, end: number, chunk: BodyChunk): number {
    switch (this.#form) {
      case LENGTH: {
        const behind = Math.min(end, start + this.#left);
        this.#left -= behind - start;
        if (this.#left === 0) this.#form = NONE;
        chunk.set(buffer, start, behind, this.#left === 0);
        return behind;
      }
      case CHUNKED:
        return this.#readChunked(buffer, start, end, chunk);
      case TUNNEL:
        chunk.set(buffer, start, end, false);
        return end;
      default:
        chunk.clear(true);
        return start;
    }
  }

  #readChunked(buffer: Buffer, start: number, end: number, chunk: BodyChunk): number {
    const decoder = this.#decoder;
    if (!decoder) return -1;
    const behind = decoder.decode(buffer, start, end);
    if (behind < 0) {
      this.problem = decoder.problem;
      return -1;
    }
    this.irregular ||= decoder.irregular;
    if (decoder.done) {
      this.#form = NONE;
      this.trailers = decoder.trailers;
    }
    chunk.set(buffer, decoder.from, decoder.to, decoder.done && !decoder.trailers);
    return behind;
  }
}
