/** The framing of FastCGI 1.0 (section 3.3), for a connection that carries one request. */
import { latin1Slice, latin1Write } from '../../base/text/latin1.js';
import { copyBytes } from '../../transport/copy-bytes.js';

const VERSION = 1;
const REQUEST_ID = 1;
const HEADER_BYTES = 8;
const MAX_CONTENT_BYTES = 0xffff;

const BEGIN_REQUEST = 1;
const END_REQUEST = 3;
const PARAMS = 4;
const STDIN = 5;
const STDOUT = 6;
const STDERR = 7;

/** The version and the request ID of a header, around its type. */
const EXPECTED_HEADER = [VERSION, undefined, 0, REQUEST_ID];
const MAX_STDERR_BYTES = 200;

/** The responder role and no flags, so the application closes the connection after its response. */
const RESPONDER = '\0\x01\0\0\0\0\0\0';

/** The application's output is not valid FastCGI, or not a valid CGI response. */
export class BadResponse extends Error {}

/** Everything before the body. Texts are latin-1, a character for each byte. */
export function encodeBeginning(variables: ReadonlyMap<string, string>): string {
  let records = recordOf(BEGIN_REQUEST, RESPONDER);
  let pairs = '';
  variables.forEach((value, name) => {
    const pair = lengthOf(name) + lengthOf(value) + name + value;
    // PHP cannot read a pair that spans two records.
    if (pairs.length + pair.length > MAX_CONTENT_BYTES) {
      records += paramsOf(pairs);
      pairs = '';
    }
    pairs += pair;
  });
  return records + paramsOf(pairs) + recordOf(PARAMS, '');
}

/** Returns no records for an empty text, because an empty record would end its stream. */
function paramsOf(pairs: string): string {
  let records = '';
  for (let at = 0; at < pairs.length; at += MAX_CONTENT_BYTES)
    records += recordOf(PARAMS, pairs.slice(at, at + MAX_CONTENT_BYTES));
  return records;
}

function recordOf(type: number, content: string): string {
  return headerOf(type, content.length) + content;
}

function headerOf(type: number, length: number): string {
  return String.fromCharCode(VERSION, type, 0, REQUEST_ID, length >> 8, length & 0xff, 0, 0);
}

/** Section 3.4: one byte, or four with the highest bit set. */
function lengthOf({ length }: string): string {
  if (length < 0x80) return String.fromCharCode(length);
  return String.fromCharCode(
    0x80 | (length >> 24),
    (length >> 16) & 0xff,
    (length >> 8) & 0xff,
    length & 0xff,
  );
}

/** The size of a part of the body with its framing. */
export function bodyBytesOf({ length }: Buffer, isLast: boolean): number {
  return length + HEADER_BYTES * (Math.ceil(length / MAX_CONTENT_BYTES) + (isLast ? 1 : 0));
}

/** Writes a part of the body with its framing. `target` must have room for {@link bodyBytesOf}. */
export function writeBody(bytes: Buffer, isLast: boolean, target: Buffer, offset: number): void {
  let at = offset;
  for (let start = 0; start < bytes.length; start += MAX_CONTENT_BYTES) {
    const end = Math.min(bytes.length, start + MAX_CONTENT_BYTES);
    at = copyBytes(bytes, target, latin1Write(target, headerOf(STDIN, end - start), at), start, end);
  }
  if (isLast) latin1Write(target, headerOf(STDIN, 0), at);
}

/** Parses an application's records from bytes that may be split anywhere. */
export class RecordReader {
  /** The application has ended the request. */
  isOver = false;
  /** Undefined once it has been called. */
  #onStderr: ((start: string) => void) | undefined;
  #stderr = '';
  /** The bytes of the current record's header that have arrived. */
  #headerBytes = 0;
  #type = 0;
  /** The bytes of the current record that have not arrived yet. */
  #content = 0;
  #padding = 0;

  /** `onStderr` gets the start of the first record of the standard error output. */
  constructor(onStderr: (start: string) => void) {
    this.#onStderr = onStderr;
  }

  /**
   * Returns the standard output among these bytes, as a view of them. It is joined in place.
   * @throws BadResponse
   */
  read(bytes: Buffer): Buffer {
    let start = 0;
    let end = 0;
    for (let at = 0; at < bytes.length && !this.isOver;) {
      if (this.#headerBytes < HEADER_BYTES) this.#readHeader(bytes[at++] ?? 0);
      else if (this.#content > 0) {
        const next = Math.min(bytes.length, at + this.#content);
        this.#content -= next - at;
        if (this.#type === STDERR) this.#readStderr(bytes, at, next);
        else if (this.#type === STDOUT && end > 0) end = copyBytes(bytes, bytes, end, at, next);
        else if (this.#type === STDOUT) {
          start = at;
          end = next;
        }
        at = next;
      } else {
        this.#padding--;
        at++;
      }
      this.#endIfComplete();
    }
    return bytes.subarray(start, end);
  }

  #readHeader(byte: number): void {
    const position = this.#headerBytes++;
    if (position === 1) this.#type = byte;
    else if (position === 4 || position === 5) this.#content = (this.#content << 8) | byte;
    else if (position === 6) this.#padding = byte;
    else if (position < 4) {
      if (byte !== EXPECTED_HEADER[position]) throw new BadResponse('the backend does not speak FastCGI');
    } else if (this.#type !== STDOUT && this.#type !== STDERR && this.#type !== END_REQUEST)
      throw new BadResponse(`unexpected FastCGI record type ${this.#type}`);
  }

  #endIfComplete(): void {
    if (this.#headerBytes < HEADER_BYTES || this.#content > 0 || this.#padding > 0) return;
    this.#headerBytes = 0;
    this.isOver = this.#type === END_REQUEST;
  }

  #readStderr(bytes: Buffer, start: number, end: number): void {
    if (!this.#onStderr) return;
    this.#stderr += latin1Slice(bytes, start, Math.min(end, start + MAX_STDERR_BYTES - this.#stderr.length));
    if (this.#content > 0) return;
    this.#onStderr(this.#stderr);
    this.#onStderr = undefined;
  }
}
