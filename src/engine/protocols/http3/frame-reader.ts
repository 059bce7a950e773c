import { FRAME_HEAD_BYTES, readVarint, varintLength } from './frames.js';
import { copyBytes } from '../../transport/copy-bytes.js';

/** What is done with the payload of a frame. `stop`: nothing more of the stream is read. */
export type Treatment = 'collect' | 'pass' | 'skip' | 'stop';

export interface FrameSink {
  /** Whoever returns `collect` has checked the length: that much memory may be allocated. */
  onFrameStart(type: number, length: number): Treatment;
  /** A whole payload that was collected. It is valid during the call. */
  onFrame(type: number, payload: Buffer): void;
  /** A part of a payload that is passed on. */
  onPayload(buffer: Buffer, start: number, end: number): void;
}

/** Splits one stream into frames (RFC 9114 section 7.1), however its bytes are cut. */
export class FrameReader {
  readonly #sink: FrameSink;
  readonly #head = new Uint8Array(FRAME_HEAD_BYTES);
  #headLength = 0;
  #type = 0;
  #left = 0;
  #treatment: Treatment = 'skip';
  #collected: Buffer | undefined = undefined;

  constructor(sink: FrameSink) {
    this.#sink = sink;
  }

  /** A stream must not end here. */
  get isWithinFrame(): boolean {
    return this.#headLength > 0 || this.#left > 0;
  }

  read(buffer: Buffer, start: number, end: number): void {
    for (let at = start; at < end && this.#treatment !== 'stop';) {
      if (this.#left === 0) this.#readHead(buffer[at++] ?? 0);
      else {
        const length = Math.min(this.#left, end - at);
        this.#left -= length;
        if (this.#treatment === 'pass') this.#sink.onPayload(buffer, at, at + length);
        else if (this.#treatment === 'collect') this.#collect(buffer.subarray(at, at + length));
        at += length;
      }
    }
  }

  #readHead(byte: number): void {
    const head = this.#head;
    head[this.#headLength++] = byte;
    const lengthAt = varintLength(head[0] ?? 0);
    if (this.#headLength <= lengthAt || this.#headLength < lengthAt + varintLength(head[lengthAt] ?? 0))
      return;
    this.#headLength = 0;
    this.#type = readVarint(head, 0);
    this.#left = readVarint(head, lengthAt);
    this.#treatment = this.#sink.onFrameStart(this.#type, this.#left);
    if (this.#left === 0 && this.#treatment === 'collect') this.#collect(Buffer.alloc(0));
  }

  #collect(part: Buffer): void {
    let payload = part;
    if (this.#left > 0 || this.#collected) {
      payload = this.#collected ??= Buffer.allocUnsafe(part.length + this.#left);
      copyBytes(part, payload, payload.length - this.#left - part.length);
    }
    if (this.#left > 0) return;
    this.#collected = undefined;
    this.#sink.onFrame(this.#type, payload);
  }
}
