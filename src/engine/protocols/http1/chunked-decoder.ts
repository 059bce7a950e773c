import type { RequestFault } from '../../../shared/causes/message-causes.js';
import type { FieldList } from '../../pipeline/exchange/message/fields.js';
import { HEX, VALUE } from '../../base/http/characters.js';
import { FieldParser, INCOMPLETE, REFUSED } from './field-parser.js';
import { RawFields } from './raw-fields.js';
import { regularResponseTrailers } from './regular-form.js';
import { copyBytes } from '../../transport/copy-bytes.js';

const CR = 13;
const LF = 10;
const SP = 32;
const HTAB = 9;
const SEMICOLON = 59;

/** Allows 48 bits, which a double represents exactly and no body exceeds. */
const MAX_SIZE_DIGITS = 12;
/** Some senders pad a size to 64 bits with zeros. Parsers with a fixed buffer would cut a longer one. */
const MAX_PADDED_DIGITS = 16;
/** A size with the white space after it. */
const MAX_SIZE_LINE_BYTES = 32;
/** Chunk extensions are ignored, but a body made of them is an attack. */
const MAX_EXTENSION_BYTES = 16 * 1024;
const MAX_TRAILER_BYTES = 8 * 1024;

const SIZE = 0;
const EXTENSION = 1;
const SIZE_LF = 2;
const DATA = 3;
const DATA_CR = 4;
const DATA_LF = 5;
const TRAILERS = 6;
const DONE = 7;
const AFTER_SIZE = 8;

const trailerParser = new FieldParser('trailers');

/**
 * Decodes the chunked transfer coding (RFC 9112 section 7.1). The payload of one call is compacted in place into one
 * contiguous run.
 *
 * White space may follow a size. Only a response may end a line with LF: in a request, a proxy in front could have taken
 * the LF for part of an extension, and so have found another end of the body.
 */
export class ChunkedDecoder {
  /** Payload of the last call: `buffer[from, to)`. */
  from = 0;
  to = 0;
  /** The last chunk and the trailer section have been read. */
  done = false;
  /** The framing was irregular, so the connection must not be reused. */
  irregular = false;
  /** Valid after a refusal, and named as for a request. */
  problem: RequestFault = 'chunk-invalid';
  /** Set when `done` is true and the body has trailers. */
  trailers: FieldList | undefined = undefined;
  readonly #isResponse: boolean;
  #state = SIZE;
  /** Bytes of the chunk that are still to come. */
  #left = 0;
  #digits = 0;
  #extensionBytes = 0;
  #trailerBytes: Buffer | undefined = undefined;

  constructor(message: 'request' | 'response') {
    this.#isResponse = message === 'response';
  }

  reset(): void {
    this.done = false;
    this.irregular = false;
    this.trailers = undefined;
    this.#state = SIZE;
    this.#left = 0;
    this.#digits = 0;
    this.#extensionBytes = 0;
    this.#trailerBytes = undefined;
  }

  /** Reads `buffer[start, end)`. Returns the offset after the body's bytes, or {@link REFUSED}. */
  decode(buffer: Buffer, start: number, end: number): number {
    let at = start;
    let from = start;
    let to = start;
    while (at < end) {
      const byte = buffer[at] ?? 0;
      switch (this.#state) {
        case SIZE: {
          const digit = HEX[byte] ?? -1;
          if (digit >= 0) {
            this.#left = this.#left * 16 + digit;
            if (++this.#digits > MAX_SIZE_DIGITS && !this.#acceptsPadding())
              return this.#refuse('chunk-invalid');
          } else if (this.#digits === 0) return this.#refuse('chunk-invalid');
          else if (byte === CR) this.#state = SIZE_LF;
          else {
            this.#state = AFTER_SIZE;
            break;
          }
          at++;
          break;
        }
        case AFTER_SIZE:
        case EXTENSION:
          at = this.#readExtension(byte, at);
          if (at === REFUSED) return REFUSED;
          break;
        case SIZE_LF:
          if (byte !== LF) return this.#refuse('chunk-invalid');
          this.#digits = 0;
          this.#state = this.#left === 0 ? TRAILERS : DATA;
          at++;
          break;
        case DATA: {
          const length = Math.min(this.#left, end - at);
          if (to === from) {
            from = at;
            to = at;
          } else if (to !== at) copyBytes(buffer, buffer, to, at, at + length);
          to += length;
          at += length;
          this.#left -= length;
          if (this.#left === 0) this.#state = DATA_CR;
          break;
        }
        case DATA_CR:
          if (byte === CR) at++;
          else if (!this.#acceptsLf(byte)) return this.#refuse('chunk-invalid');
          this.#state = DATA_LF;
          break;
        case DATA_LF:
          if (byte !== LF) return this.#refuse('chunk-invalid');
          this.#state = SIZE;
          at++;
          break;
        case TRAILERS: {
          const behind = this.#readTrailers(buffer, at, end);
          if (behind < 0) return behind;
          at = behind;
          if (this.done) {
            this.from = from;
            this.to = to;
            return at;
          }
          break;
        }
        default:
          return this.#refuse('chunk-invalid');
      }
    }
    this.from = from;
    this.to = to;
    return at;
  }

  /** Takes one byte between a size and the end of its line. Returns the offset of the next one, or {@link REFUSED}. */
  #readExtension(byte: number, at: number): number {
    if (byte === CR || this.#acceptsLf(byte)) {
      this.#state = SIZE_LF;
      return byte === CR ? at + 1 : at;
    }
    if (this.#state === EXTENSION) {
      if (VALUE[byte] !== 1) return this.#refuse('chunk-invalid');
      return ++this.#extensionBytes > MAX_EXTENSION_BYTES ? this.#refuse('chunk-metadata-too-large') : at + 1;
    }
    if (byte === SEMICOLON) this.#state = EXTENSION;
    // Senders pad every size to one width, so white space counts towards its line, and not towards the body's extensions.
    else if ((byte === SP || byte === HTAB) && ++this.#digits <= MAX_SIZE_LINE_BYTES) this.irregular = true;
    else return this.#refuse('chunk-invalid');
    return at + 1;
  }

  #acceptsLf(byte: number): boolean {
    if (byte !== LF || !this.#isResponse) return false;
    this.irregular = true;
    return true;
  }

  #acceptsPadding(): boolean {
    this.irregular = true;
    return this.#digits <= MAX_PADDED_DIGITS && this.#left < 16 ** MAX_SIZE_DIGITS;
  }

  #readTrailers(buffer: Buffer, start: number, end: number): number {
    // Nearly always there is nothing but the empty line.
    if (!this.#trailerBytes && start + 1 < end && buffer[start] === CR && buffer[start + 1] === LF) {
      return this.#finish(start + 2);
    }
    const before = this.#trailerBytes?.length ?? 0;
    const bytes = Buffer.concat([this.#trailerBytes ?? EMPTY, buffer.subarray(start, end)]);
    const fields = new RawFields();
    const behind = this.#parseTrailers(bytes, fields);
    if (behind === REFUSED) {
      const { problem } = trailerParser;
      return this.#refuse(problem === 'headers-too-large' ? 'chunk-metadata-too-large' : problem);
    }
    if ((behind === INCOMPLETE ? bytes.length : behind) > MAX_TRAILER_BYTES) {
      return this.#refuse('chunk-metadata-too-large');
    }
    if (behind === INCOMPLETE) {
      this.#trailerBytes = bytes;
      return end;
    }
    const trailers = fields.toList();
    if (trailers.toFlat().length > 0) this.trailers = trailers;
    return this.#finish(start + behind - before);
  }

  #parseTrailers(received: Buffer, fields: RawFields): number {
    fields.reset(received);
    const result = trailerParser.parse(received, 0, received.length, fields);
    if (result !== REFUSED || !this.#isResponse) return result;
    this.irregular = true;
    const { bytes, behind = INCOMPLETE } = regularResponseTrailers(received);
    fields.reset(bytes);
    return trailerParser.parse(bytes, 0, bytes.length, fields) === REFUSED ? REFUSED : behind;
  }

  #finish(behind: number): number {
    this.done = true;
    this.#state = DONE;
    this.#trailerBytes = undefined;
    return behind;
  }

  #refuse(problem: RequestFault): typeof REFUSED {
    this.problem = problem;
    return REFUSED;
  }
}

const EMPTY = Buffer.alloc(0);
