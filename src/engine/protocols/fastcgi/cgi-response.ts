import { FieldList } from '../../pipeline/exchange/message/fields.js';
import { PlainResponseHead } from '../../pipeline/exchange/message/heads.js';
import { NEVER_FORWARDED_NAMES } from '../../base/http/known-fields.js';
import { BadResponse, RecordReader } from './records.js';
import { latin1Slice } from '../../base/text/latin1.js';
import { trimOws } from '../../../shared/formats/http/white-space.js';

const MAX_HEAD_BYTES = 64 * 1024;
const FIELD = /^[\w!#$%&'*+.^`|~-]+:[\t -~\x80-\xff]*$/;
/** A line without a colon or white space, as PHP sends it for `header('charset=utf-8')`. It is dropped, as in nginx. */
const BARE_WORD = /^[!-9;-~\x80-\xff]*$/;
const LF = 0x0a;
const NOT_FOR_CLIENTS: ReadonlySet<string> = new Set([
  'connection',
  'keep-alive',
  'transfer-encoding',
  'upgrade',
  ...NEVER_FORWARDED_NAMES,
]);

export interface ResponsePart {
  /** Set only on the first part. */
  readonly head: PlainResponseHead | undefined;
  /** Valid until the next read. */
  readonly body: Buffer;
  /** The response is complete, though the application may still run. */
  readonly isLast: boolean;
}

/** Reads what a FastCGI application writes as a response (RFC 3875 section 6). */
export class CgiResponse {
  /** At least one byte has arrived. */
  isBegun = false;
  readonly #records: RecordReader;
  readonly #method: string;
  /** The complete lines of the head, and the size of all its bytes so far. Undefined once it is complete. */
  #lines: string[] | undefined = [];
  #headBytes = 0;
  /** The start of a line whose end has not arrived. */
  #line = '';
  /** The number of announced body bytes that have not arrived yet. */
  #left = Infinity;

  /** `onStderr` gets the start of the application's standard error output, as printable ASCII. */
  constructor(method: string, onStderr?: (start: string) => void) {
    this.#method = method;
    this.#records = new RecordReader((start) => onStderr?.(escaped(start)));
  }

  /** The application has ended the request. */
  get isOver(): boolean {
    return this.#records.isOver;
  }

  /**
   * Returns undefined while the head is incomplete. The body is a view of `bytes`, which are changed.
   * @throws BadResponse
   */
  read(bytes: Buffer): ResponsePart | undefined {
    this.isBegun = true;
    const output = this.#records.read(bytes);
    const { isOver } = this;
    const lines = this.#lines;
    if (!lines) return this.#partOf(undefined, output, isOver);
    const bodyAt = this.#readLines(output, lines);
    this.#headBytes += bodyAt ?? output.length;
    if (this.#headBytes > MAX_HEAD_BYTES || (isOver && bodyAt === undefined))
      throw new BadResponse('the response headers are incomplete or too large');
    if (bodyAt === undefined) return undefined;
    this.#lines = undefined;
    const head = parseHead(lines);
    if (this.#method === 'HEAD' || head.status === 204 || head.status === 304) this.#left = 0;
    else if (head.contentLength >= 0) this.#left = head.contentLength;
    return this.#partOf(head, output.subarray(bodyAt), isOver);
  }

  #partOf(head: PlainResponseHead | undefined, bytes: Buffer, isOver: boolean): ResponsePart {
    const body = bytes.length > this.#left ? bytes.subarray(0, this.#left) : bytes;
    this.#left -= body.length;
    if (isOver && this.#left > 0 && this.#left < Infinity)
      throw new BadResponse('the body is shorter than its Content-Length');
    return { head, body, isLast: isOver || this.#left === 0 };
  }

  /** Adds the lines of the head. Returns the offset after the empty line, if that has arrived. */
  #readLines(output: Buffer, lines: string[]): number | undefined {
    for (let at = 0; ;) {
      const end = output.indexOf(LF, at);
      this.#line += latin1Slice(output, at, end < 0 ? output.length : end);
      if (end < 0) return undefined;
      const line = this.#line.endsWith('\r') ? this.#line.slice(0, -1) : this.#line;
      this.#line = '';
      at = end + 1;
      if (line === '') return at;
      lines.push(line);
    }
  }
}

/** The text may repeat a client's input, so it must not be able to forge a log line or control a terminal. */
function escaped(text: string): string {
  return text
    .replace(/\n$/, '')
    .replace(/[^ -~]/g, (byte) => `\\x${byte.charCodeAt(0).toString(16).padStart(2, '0')}`);
}

function parseHead(lines: readonly string[]): PlainResponseHead {
  const fields = new FieldList();
  let status: string | undefined;
  for (const line of lines) {
    if (!FIELD.test(line)) {
      if (BARE_WORD.test(line)) continue;
      throw new BadResponse('malformed response header line');
    }
    const colon = line.indexOf(':');
    const name = line.slice(0, colon).toLowerCase();
    const value = trimOws(line.slice(colon + 1));
    if (name === 'status') status ??= value;
    else if (!NOT_FOR_CLIENTS.has(name)) fields.add(name, value);
  }
  status ??= fields.has('location') ? '302' : '200';
  if (!/^[2-5]\d\d( |$)/.test(status)) throw new BadResponse('bad Status');
  return new PlainResponseHead(parseInt(status, 10), fields, lengthOf(fields));
}

/** Leaves at most one `Content-Length` in the fields. An empty one says nothing, and equal ones say the same. */
function lengthOf(fields: FieldList): number {
  if (!fields.has('content-length')) return -1;
  const [length, ...others] = new Set(fields.getAll('content-length').filter((value) => value !== ''));
  if (length === undefined) {
    fields.remove('content-length');
    return -1;
  }
  if (others.length > 0 || !/^\d{1,15}$/.test(length)) throw new BadResponse('bad Content-Length');
  fields.set('content-length', length);
  return Number(length);
}
