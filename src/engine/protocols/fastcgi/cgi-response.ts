import { FieldList } from '../../pipeline/exchange/message/fields.js';
import { PlainResponseHead } from '../../pipeline/exchange/message/heads.js';
import { NEVER_FORWARDED_NAMES } from '../../base/http/known-fields.js';
import { BadResponse, END_REQUEST, RecordReader, STDERR, STDOUT } from './records.js';

const MAX_HEAD_BYTES = 64 * 1024;
const FIELD = /^([\w!#$%&'*+.^`|~-]+):([\t -~\x80-\xff]*)$/;
/** A line without a colon or white space, as PHP sends it for `header('charset=utf-8')`. It is dropped, as in nginx. */
const BARE_WORD = /^[!-9;-~\x80-\xff]*$/;
const MAX_STDERR_BYTES = 200;
const NOT_FOR_CLIENTS = [
  'status',
  'connection',
  'keep-alive',
  'transfer-encoding',
  'upgrade',
  ...NEVER_FORWARDED_NAMES,
];

export interface ResponsePart {
  /** Set only on the first part. */
  readonly head: PlainResponseHead | undefined;
  readonly body: Buffer;
  /** The response is complete, though the application may still run. */
  readonly isLast: boolean;
}

/** Reads what a FastCGI application writes as a response (RFC 3875 section 6). */
export class CgiResponse {
  /** At least one byte has arrived. */
  isBegun = false;
  /** The application has ended the request. */
  isOver = false;
  readonly #records = new RecordReader();
  readonly #method: string;
  /** Undefined once it has been called. */
  #onStderr: ((start: string) => void) | undefined;
  /** The part of the head received so far. Undefined once it is complete. */
  #head: Buffer | undefined = Buffer.alloc(0);
  /** The number of announced body bytes that have not arrived yet. */
  #left = Infinity;

  /** `onStderr` gets the start of the application's standard error output, as printable ASCII. */
  constructor(method: string, onStderr?: (start: string) => void) {
    this.#method = method;
    this.#onStderr = onStderr;
  }

  /**
   * Returns undefined while the head is incomplete.
   * @throws BadResponse
   */
  read(bytes: Buffer): ResponsePart | undefined {
    this.isBegun = true;
    const { output, isOver } = this.#outputOf(bytes);
    this.isOver = isOver;
    if (!this.#head) return this.#partOf(undefined, output, isOver);
    const all = Buffer.concat([this.#head, output]);
    const gap = /(?:^|\r?\n)\r?\n/.exec(all.toString('latin1', 0, MAX_HEAD_BYTES));
    if (!gap) {
      if (isOver || all.length > MAX_HEAD_BYTES)
        throw new BadResponse('the response headers are incomplete or too large');
      this.#head = all;
      return undefined;
    }
    this.#head = undefined;
    const head = parseHead(all.toString('latin1', 0, gap.index));
    if (this.#method === 'HEAD' || head.status === 204 || head.status === 304) this.#left = 0;
    else if (head.contentLength >= 0) this.#left = head.contentLength;
    return this.#partOf(head, all.subarray(gap.index + gap[0].length), isOver);
  }

  #partOf(head: PlainResponseHead | undefined, bytes: Buffer, isOver: boolean): ResponsePart {
    const body = bytes.subarray(0, Math.min(bytes.length, this.#left));
    this.#left -= body.length;
    if (isOver && this.#left > 0 && this.#left < Infinity)
      throw new BadResponse('the body is shorter than its Content-Length');
    return { head, body, isLast: isOver || this.#left === 0 };
  }

  #outputOf(bytes: Buffer): { readonly output: Buffer; readonly isOver: boolean } {
    const parts: Buffer[] = [];
    for (const { type, content } of this.#records.read(bytes)) {
      if (type === END_REQUEST) return { output: Buffer.concat(parts), isOver: true };
      if (type === STDOUT) parts.push(content);
      else if (type !== STDERR) throw new BadResponse(`unexpected FastCGI record type ${type}`);
      else if (content.length > 0) {
        this.#onStderr?.(escaped(content.subarray(0, MAX_STDERR_BYTES)));
        this.#onStderr = undefined;
      }
    }
    return { output: Buffer.concat(parts), isOver: false };
  }
}

/** The text may repeat a client's input, so it must not be able to forge a log line or control a terminal. */
function escaped(bytes: Buffer): string {
  return bytes
    .toString('latin1')
    .replace(/\n$/, '')
    .replace(/[^ -~]/g, (byte) => `\\x${byte.charCodeAt(0).toString(16).padStart(2, '0')}`);
}

function parseHead(text: string): PlainResponseHead {
  const fields = new FieldList();
  for (const line of text.split(/\r?\n/)) {
    if (BARE_WORD.test(line)) continue;
    const [, name, value = ''] = FIELD.exec(line) ?? [];
    if (name === undefined) throw new BadResponse('malformed response header line');
    // Not `trim`, for which the byte 0xA0 is white space.
    fields.add(name.toLowerCase(), /[^\t ](?:.*[^\t ])?/.exec(value)?.[0] ?? '');
  }
  const status = fields.get('status') ?? (fields.has('location') ? '302' : '200');
  if (!/^[2-5]\d\d( |$)/.test(status)) throw new BadResponse('bad Status');
  for (const name of NOT_FOR_CLIENTS) fields.remove(name);
  return new PlainResponseHead(parseInt(status, 10), fields, lengthOf(fields));
}

/** Leaves at most one `Content-Length` in the fields. An empty one says nothing, and equal ones say the same. */
function lengthOf(fields: FieldList): number {
  const [length, ...others] = new Set(fields.getAll('content-length').filter((value) => value !== ''));
  if (length === undefined) {
    fields.remove('content-length');
    return -1;
  }
  if (others.length > 0 || !/^\d{1,15}$/.test(length)) throw new BadResponse('bad Content-Length');
  fields.set('content-length', length);
  return Number(length);
}
