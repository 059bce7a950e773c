/**
 * A strict HTTP/1.1 head parser (RFC 9112). It makes one pass over the bytes, and does not allocate in the
 * common case.
 *
 * It reads a buffer that holds the start of a message, and writes numbers to a head. Anything that two
 * servers could interpret differently is rejected, never repaired (sections 2.2, 3, 5, 6.3, 11.2).
 */
import { isAuthority } from '../../base/http/authority.js';
import { TARGET, TOKEN, VALUE } from '../../base/http/characters.js';
import { normalisePath } from '../../base/http/normalise-path.js';
import { FieldParser, INCOMPLETE } from './field-parser.js';
import { MAX_HEAD_BYTES, type RawRequestHead, type RawResponseHead } from './raw-heads.js';

const SLASH = 0x2f;
/** Marks of the character table: a percent sign, a dot. */
const NEEDS_NORMALISING = 2 | 4;

/** The last authority that passed validation. Most requests of a worker arrive in runs for one host. */
let lastGood = '';

/**
 * Normalises the target and `Host` (RFC 9112 section 3.2). Returns 0, or the error status with `head.problem`
 * set.
 */
function resolveTarget(head: RawRequestHead, marks: number, hasHost: boolean): number {
  if (hasHost) {
    const { authority } = head;
    if (authority !== lastGood) {
      if (!isAuthority(authority)) return fault(head, 400, 'Host is malformed');
      lastGood = authority;
    }
  }
  if (head.method === 'CONNECT') return fault(head, 400, 'CONNECT is not supported');
  if (head.buffer[head.targetStart] !== SLASH) return resolveOtherForm(head);
  return (marks & NEEDS_NORMALISING) === 0 ? 0 : normalise(head, head.path);
}

function normalise(head: RawRequestHead, target: string): number {
  if (!target.includes('%') && !target.includes('/.')) return 0;
  const result = normalisePath(target);
  if ('problem' in result) return fault(head, 400, result.problem);
  if (result.path !== head.path) head.path = result.path;
  return 0;
}

function resolveOtherForm(head: RawRequestHead): number {
  const target = head.path;
  if (target === '*')
    return head.method === 'OPTIONS' ? 0 : fault(head, 400, 'the target * is for OPTIONS only');
  const absolute = /^(https?):\/\/([^/?]*)([/?].*)?$/i.exec(target);
  if (!absolute) return fault(head, 400, 'the request target is malformed');
  const [, scheme = '', authority = '', rest = ''] = absolute;
  if (!isAuthority(authority)) return fault(head, 400, 'the authority of the target is malformed');
  // RFC 9110 section 7.4: such a request must not be served on a connection that was not secured for it.
  if (scheme.toLowerCase() === 'https' && head.scheme !== 'https') {
    head.problem = 'the request target is https on a cleartext connection';
    return 421;
  }
  // RFC 9112 section 3.2.2: the target's authority overrides Host, and a new Host header is generated from it.
  head.authority = authority;
  head.path = rest.startsWith('/') ? rest : `/${rest}`;
  return normalise(head, head.path);
}

const CR = 13;
const LF = 10;
const SP = 32;
const ZERO = 0x30;

/** A longer method is invalid. */
const MAX_METHOD_BYTES = 32;
const MAX_TARGET_BYTES = 16 * 1024;

const METHODS: readonly string[] = ['GET', 'POST', 'HEAD', 'PUT', 'DELETE', 'OPTIONS', 'PATCH'];
const METHOD_BYTES: readonly Buffer[] = METHODS.map((method) => Buffer.from(method, 'latin1'));
const VERSION = Buffer.from('HTTP/1.', 'latin1');

const requestFields = new FieldParser('request');
const responseFields = new FieldParser('response');

/**
 * Parses a request head in `buffer[start, end)`. Returns the offset after it, {@link INCOMPLETE}, or the
 * negated error status, with the reason in `head.problem`. The caller sets `head.scheme` and `head.trusted`
 * first.
 */
export function parseRequestHead(buffer: Buffer, start: number, end: number, head: RawRequestHead): number {
  head.reset(buffer, start);
  let at = start;
  while (at < end && TOKEN[buffer[at] ?? 0] !== 0) at++;
  if (at - start > MAX_METHOD_BYTES) return refuse(head, 400, 'the method is too long');
  if (at >= end) return INCOMPLETE;
  if (buffer[at] !== SP || at === start) return refuse(head, 400, 'the request line is malformed');
  head.method = methodAt(buffer, start, at);

  const target = ++at;
  let marks = 0;
  let mark = 0;
  while (at < end && (mark = TARGET[buffer[at] ?? 0] ?? 0) !== 0) {
    marks |= mark;
    at++;
  }
  if (at - target > MAX_TARGET_BYTES) return refuse(head, 414, 'the target is too long');
  if ((marks & 8) !== 0) return refuse(head, 400, 'the target has a fragment or a backslash');
  if (at >= end) return INCOMPLETE;
  if (buffer[at] !== SP || at === target) return refuse(head, 400, 'the request target is malformed');
  head.targetStart = target;
  head.targetEnd = at++;

  const version = versionAt(buffer, at, end);
  if (version < 0)
    return version === NEEDS_MORE ? INCOMPLETE : refuse(head, -version, 'the version is not HTTP/1.x');
  at += 8;
  if (at < end && buffer[at] !== CR) return refuse(head, 400, 'the request line is malformed');
  if (at + 1 >= end) return INCOMPLETE;
  if (buffer[at + 1] !== LF) return refuse(head, 400, 'the request line does not end in CRLF');
  head.minor = version;

  requestFields.trusted = head.trusted;
  const behind = requestFields.parse(buffer, at + 2, end, head.fields);
  if ((behind === INCOMPLETE ? end : behind) - start > MAX_HEAD_BYTES)
    return refuse(head, 431, 'the request headers are too large');
  if (behind < 0) return refuse(head, requestFields.status, requestFields.problem);
  if (behind === INCOMPLETE) return INCOMPLETE;
  head.end = behind;
  const status = takeRequestFields(head, marks);
  return status === 0 ? behind : -status;
}

/** Applies the parsed headers to the head. Returns 0 or the error status. */
function takeRequestFields(head: RawRequestHead, marks: number): number {
  const summary = requestFields;
  head.chunked = summary.chunked;
  head.contentLength = summary.chunked ? -1 : Math.max(summary.contentLength, 0);
  head.close = summary.close || (head.minor === 0 && !summary.keepAlive);
  head.acceptsTrailers = summary.acceptsTrailers;
  head.hostStart = summary.hostStart;
  head.hostEnd = summary.hostEnd;
  // RFC 9112 section 6.1: HTTP/1.0 has no chunked coding, so such a message is suspect.
  if (summary.chunked && head.minor === 0) return fault(head, 400, 'Transfer-Encoding in HTTP/1.0');
  if (summary.hosts > 1) return fault(head, 400, 'Host is repeated');
  if (summary.hosts === 0 && head.minor === 1) return fault(head, 400, 'Host is missing');
  if (summary.expect !== '') {
    if (summary.expect !== '100-continue') return fault(head, 417, 'Expect is not 100-continue');
    // RFC 9110 section 10.1.1: ignored in 1.0 and without a body.
    head.expectContinue = head.minor === 1 && head.contentLength !== 0;
  }
  // With a body, an upgrade would leave the start of the tunnel ambiguous.
  if (summary.upgrade !== '' && summary.upgradeOption && head.minor === 1 && head.contentLength === 0) {
    head.upgrade = summary.upgrade;
  }
  return resolveTarget(head, marks, summary.hosts === 1);
}

/**
 * Parses a response head in `buffer[start, end)`. Returns the offset after it, {@link INCOMPLETE}, or -1 with
 * `head.problem` set.
 */
export function parseResponseHead(buffer: Buffer, start: number, end: number, head: RawResponseHead): number {
  head.reset(buffer);
  const version = versionAt(buffer, start, end);
  if (version === NEEDS_MORE) return INCOMPLETE;
  if (version < 0) return broken(head, 'the version is not HTTP/1.x');
  let at = start + 8;
  if (at + 4 >= end) return INCOMPLETE;
  const a = (buffer[at + 1] ?? 0) - ZERO;
  const b = (buffer[at + 2] ?? 0) - ZERO;
  const c = (buffer[at + 3] ?? 0) - ZERO;
  if (buffer[at] !== SP || a < 1 || a > 9 || b < 0 || b > 9 || c < 0 || c > 9) {
    return broken(head, 'the status line is malformed');
  }
  head.minor = version;
  head.status = a * 100 + b * 10 + c;
  at += 4;
  // Some servers leave out the space before an empty reason phrase.
  if (buffer[at] !== SP && buffer[at] !== CR) return broken(head, 'the status line is malformed');
  while (at < end && VALUE[buffer[at] ?? 0] === 1) at++;
  if (at < end && buffer[at] !== CR) return broken(head, 'the status line is malformed');
  if (at + 1 >= end) return INCOMPLETE;
  if (buffer[at + 1] !== LF) return broken(head, 'the status line does not end in CRLF');

  const summary = responseFields;
  const behind = summary.parse(buffer, at + 2, end, head.fields);
  if (behind === INCOMPLETE) return INCOMPLETE;
  if (behind < 0) return broken(head, summary.problem);
  if (summary.chunked && version === 0) return broken(head, 'Transfer-Encoding in HTTP/1.0');
  head.chunked = summary.chunked;
  head.contentLength = summary.contentLength;
  head.close = summary.close || (version === 0 && !summary.keepAlive);
  head.upgrade = summary.upgradeOption;
  head.keepAliveSeconds = summary.keepAliveSeconds;
  return behind;
}

function refuse(head: RawRequestHead, status: number, problem: string): number {
  head.problem = problem;
  return -status;
}

function fault(head: RawRequestHead, status: number, problem: string): number {
  head.problem = problem;
  return status;
}

function broken(head: RawResponseHead, problem: string): -1 {
  head.problem = problem;
  return -1;
}

function methodAt(buffer: Buffer, start: number, end: number): string {
  const length = end - start;
  for (let i = 0; i < METHOD_BYTES.length; i++) {
    const bytes = METHOD_BYTES[i];
    if (bytes?.length !== length) continue;
    let k = 0;
    while (k < length && bytes[k] === buffer[start + k]) k++;
    if (k === length) return METHODS[i] ?? '';
  }
  return buffer.toString('latin1', start, end);
}

const NEEDS_MORE = -1;

/** Returns the minor version of `HTTP/1.x` at `at`, {@link NEEDS_MORE}, or the negated status to reject with. */
function versionAt(buffer: Buffer, at: number, end: number): number {
  const available = Math.min(end - at, VERSION.length);
  for (let i = 0; i < available; i++) {
    // The input is either an unsupported HTTP version or not HTTP at all.
    if (buffer[at + i] !== VERSION[i]) return i === 5 || i === 6 ? -505 : -400;
  }
  if (at + 8 > end) return NEEDS_MORE;
  const minor = (buffer[at + 7] ?? 0) - ZERO;
  return minor === 0 || minor === 1 ? minor : -505;
}
