import type { BodyChunk } from '../../pipeline/exchange/body/body-chunk.js';
import { BROKEN, type QuicStream } from '../quic/quic.js';
import { FAILED, PENDING, WRITTEN, type WriteOutcome } from '../../transport/transport.js';
import { DATA, FRAME_HEAD_BYTES, frame, HEADERS, writeVarint } from './frames.js';
import { copyBytes } from '../../transport/copy-bytes.js';

/** Frames up to this size are joined, so that a small response costs one write. */
const joined = Buffer.allocUnsafeSlow(16 * 1024);

/** Writes the frames of one response, and holds what the stream does not take yet. */
export class StreamOutput {
  /** The last frame has been given, though it may still wait. */
  isEnded = false;
  /** Bytes that the stream has taken. */
  written = 0;
  readonly #stream: QuicStream;
  readonly #waiting: Buffer[] = [];
  #isBroken = false;

  constructor(stream: QuicStream) {
    this.#stream = stream;
  }

  get isWaiting(): boolean {
    return this.#waiting.length > 0;
  }

  /** The section is copied. After `PENDING` the bytes of the chunk are in use until `flush` returns `WRITTEN`. */
  send(section: Buffer | undefined, chunk: BodyChunk | undefined, ends: boolean): WriteOutcome {
    let at = 0;
    if (section && section.length + 2 * FRAME_HEAD_BYTES > joined.length)
      this.#write(frame(HEADERS, section), false);
    else if (section) {
      at = writeVarint(joined, writeVarint(joined, 0, HEADERS), section.length);
      at = copyBytes(section, joined, at);
    }
    let large: Buffer | undefined;
    if (chunk && chunk.length > 0) {
      at = writeVarint(joined, writeVarint(joined, at, DATA), chunk.length);
      if (at + chunk.length <= joined.length) at += chunk.copyTo(joined, at);
      else large = chunk.view();
    }
    this.#write(joined.subarray(0, at), ends && !large);
    if (large) this.#write(large, ends);
    this.isEnded = ends;
    return this.#outcome();
  }

  /** Copies what still waits, so that it no longer depends on its producer's buffer. */
  detach(): void {
    for (const [index, bytes] of this.#waiting.entries()) this.#waiting[index] = Buffer.from(bytes);
  }

  flush(): WriteOutcome {
    const waiting = this.#waiting;
    for (let bytes = waiting[0]; bytes; bytes = waiting[0]) {
      const rest = this.#offer(bytes, this.isEnded && waiting.length === 1);
      if (rest) {
        waiting[0] = rest;
        break;
      }
      waiting.shift();
    }
    return this.#outcome();
  }

  #write(bytes: Buffer, ends: boolean): void {
    const rest = this.isWaiting ? bytes : this.#offer(bytes, ends);
    if (rest) this.#waiting.push(rest.buffer === joined.buffer ? Buffer.from(rest) : rest);
  }

  /** Returns what still has to be written. */
  #offer(bytes: Buffer, ends: boolean): Buffer | undefined {
    const taken = this.#stream.write(bytes, ends);
    if (taken === BROKEN) {
      this.#isBroken = true;
      return undefined;
    }
    this.written += taken;
    if (taken === bytes.length) return undefined;
    return taken === 0 ? bytes : bytes.subarray(taken);
  }

  #outcome(): WriteOutcome {
    if (this.#isBroken) return FAILED;
    return this.isWaiting ? PENDING : WRITTEN;
  }
}
