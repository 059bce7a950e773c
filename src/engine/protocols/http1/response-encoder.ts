import type { ResponseHead } from '../../pipeline/exchange/message/heads.js';
import { statusLine, writeBytes, writeText } from './encode-head.js';

/** How the body of a response ends (RFC 9112 section 6.3). */
export const FRAMING_NONE = 0;
export const FRAMING_LENGTH = 1;
export const FRAMING_CHUNKED = 2;
/** The body ends when the connection closes. Used for HTTP/1.0 clients when the length is unknown. */
export const FRAMING_CLOSE = 3;
/** Unframed bytes after a 101. */
export const FRAMING_TUNNEL = 4;
export type Framing =
  | typeof FRAMING_NONE
  | typeof FRAMING_LENGTH
  | typeof FRAMING_CHUNKED
  | typeof FRAMING_CLOSE
  | typeof FRAMING_TUNNEL;

const CHUNKED = Buffer.from('transfer-encoding: chunked\r\n', 'latin1');
const CLOSE = Buffer.from('connection: close\r\n', 'latin1');
const KEEP_ALIVE = Buffer.from('connection: keep-alive\r\n', 'latin1');
/** An upper bound for the lines that are added here. */
const ADDED_BYTES = 256;

/** The connection-level properties of a response that are not in its head. */
export class ResponseForm {
  framing: Framing = FRAMING_NONE;
  /** The length to announce if the head has no Content-Length, or -1 for none. */
  length = -1;
  close = false;
  /** The client uses HTTP/1.0 and requested keep-alive. */
  announceKeepAlive = false;
  /** Protocol of the tunnel, with 101. */
  upgrade = '';
}

/**
 * Writes an HTTP/1.1 response head into `target`. Returns the offset after it, or -1 if it does not fit. The
 * status line says HTTP/1.1 regardless of the client's version (RFC 9110 section 6.2).
 */
export function encodeResponseHead(
  head: ResponseHead,
  form: ResponseForm,
  target: Buffer,
  offset: number,
): number {
  let at = writeBytes(target, offset, statusLine(head.status));
  at = head.fields.writeHttp1(target, at);
  if (at < 0 || at + ADDED_BYTES > target.length) return -1;
  if (form.length >= 0 && !head.fields.has('content-length')) {
    at = writeText(target, at, `content-length: ${form.length}\r\n`);
  }
  if (form.framing === FRAMING_CHUNKED) at = writeBytes(target, at, CHUNKED);
  if (form.framing === FRAMING_TUNNEL)
    at = writeText(target, at, `connection: upgrade\r\nupgrade: ${form.upgrade}\r\n`);
  else if (form.close) at = writeBytes(target, at, CLOSE);
  else if (form.announceKeepAlive) at = writeBytes(target, at, KEEP_ALIVE);
  target[at++] = 13;
  target[at++] = 10;
  return at;
}
