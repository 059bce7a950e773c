import { KNOWN_BYTES_SPARE } from '../text/known-bytes.js';
import { latin1Slice } from '../text/latin1.js';
import { TextPool } from '../text/text-pool.js';
import { viewOf } from '../text/view-of.js';

/**
 * Interns request targets. A repeated target is the same string object, so a map lookup finds it already
 * hashed and compares one pointer.
 */
export class TargetTexts {
  readonly #pool = new TextPool();
  /** Usually the read buffer that all connections share. */
  #buffer: Buffer = EMPTY;
  #view = viewOf(EMPTY);

  /** The text of `buffer[start, end)`, one character per byte. */
  of(buffer: Buffer, start: number, end: number): string {
    if (end + KNOWN_BYTES_SPARE > buffer.length) return latin1Slice(buffer, start, end);
    if (buffer !== this.#buffer) {
      this.#buffer = buffer;
      this.#view = viewOf(buffer);
    }
    return this.#pool.find(buffer, this.#view, start, end)?.text ?? latin1Slice(buffer, start, end);
  }
}

const EMPTY = Buffer.alloc(0);
