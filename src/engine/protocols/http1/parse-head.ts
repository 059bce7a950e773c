/**
 * The HTTP/1.1 head parser (RFC 9112). It makes one pass over the bytes, and does not allocate in the common case.
 *
 * It reads a buffer that holds the start of a message, and writes numbers to a head. The pass is strict. What it refuses
 * gets a second pass in regular form, and anything that two servers could interpret differently has no such form
 * (sections 2.2, 3, 5, 6.3, 11.2).
 */
import type { RequestFault, ResponseFault } from '../../../shared/causes/message-causes.js';
import { isAuthority } from '../../base/http/authority.js';
import { MAY_BE_DECODED, NEEDS_ESCAPE, TARGET, TOKEN, VALUE } from '../../base/http/characters.js';
import { MAX_TARGET_BYTES, needsNormalising, normalisePath } from '../../base/http/normalise-path.js';
import { type FieldFault, FieldParser, INCOMPLETE, REFUSED } from './field-parser.js';
import { MAX_HEAD_BYTES, type RawRequestHead, type RawResponseHead } from './raw-heads.js';
import { regularRequestHead, regularResponseHead } from './regular-form.js';

const SLASH = 0x2f;

/** The last authority that passed validation. Most requests of a worker arrive in runs for one host. */
let lastGood = '';

/** Normalises the target and `Host` (RFC 9112 section 3.2). */
function resolveTarget(head: RawRequestHead, marks: number, hasHost: boolean): RequestFault | undefined {
  if (hasHost) {
    const { authority } = head;
    if (authority !== lastGood) {
      if (!isAuthority(authority)) return 'host-invalid';
      lastGood = authority;
    }
  }
  if (head.method === 'CONNECT') return 'connect-unsupported';
  if (head.buffer[head.targetStart] !== SLASH) return resolveOtherForm(head, marks);
  return (marks & (MAY_BE_DECODED | NEEDS_ESCAPE)) === 0 ? undefined : normalise(head, marks);
}

function normalise(head: RawRequestHead, marks: number): RequestFault | undefined {
  const target = head.path;
  if (!needsNormalising(target, marks)) return undefined;
  const result = normalisePath(target, marks);
  if ('problem' in result) return result.problem;
  if (result.path !== target) head.path = result.path;
  return undefined;
}

function resolveOtherForm(head: RawRequestHead, marks: number): RequestFault | undefined {
  const target = head.path;
  if (target === '*') return head.method === 'OPTIONS' ? undefined : 'target-invalid';
  const absolute = /^(https?):\/\/([^/?]*)([/?].*)?$/i.exec(target);
  if (!absolute) return 'target-invalid';
  const [, scheme = '', authority = '', rest = ''] = absolute;
  if (!isAuthority(authority)) return 'host-invalid';
  // RFC 9110 section 7.4: such a request needs a connection that was secured for it, or one from a trusted gateway.
  if (scheme.toLowerCase() === 'https' && head.scheme !== 'https' && !head.trusted)
    return 'target-https-on-cleartext';
  // RFC 9112 section 3.2.2: the target's authority overrides Host, and a new Host header is generated from it.
  head.authority = authority;
  head.path = rest.startsWith('/') ? rest : `/${rest}`;
  return normalise(head, marks);
}

const CR = 13;
const LF = 10;
const SP = 32;
const ZERO = 0x30;

/** A longer method is invalid. */
const MAX_METHOD_BYTES = 32;

const METHODS: readonly string[] = ['GET', 'POST', 'HEAD', 'PUT', 'DELETE', 'OPTIONS', 'PATCH'];
const METHOD_BYTES: readonly Buffer[] = METHODS.map((method) => Buffer.from(method, 'latin1'));
const VERSION = Buffer.from('HTTP/1.', 'latin1');

const requestFields = new FieldParser('request');
const responseFields = new FieldParser('response');

const RESPONSE_FAULTS: Readonly<Record<FieldFault, ResponseFault>> = {
  'header-name-invalid': 'response-header-invalid',
  'header-folded': 'response-header-invalid',
  'header-value-invalid': 'response-header-invalid',
  'headers-too-large': 'response-headers-too-large',
  'content-length-invalid': 'response-length-invalid',
  'content-length-with-chunks': 'response-transfer-encoding-unsupported',
  'transfer-encoding-unsupported': 'response-transfer-encoding-unsupported',
};

/** Renames a fault of headers, chunks or trailers, which their parsers name as for a request. */
export function responseFaultOf(fault: RequestFault): ResponseFault {
  const faults: Partial<Record<RequestFault, ResponseFault>> = RESPONSE_FAULTS;
  return faults[fault] ?? 'response-chunk-invalid';
}

/**
 * Parses a request head in `buffer[start, end)`. Returns the offset after it, {@link INCOMPLETE}, or {@link REFUSED} with
 * `head.problem` set. The caller sets `head.scheme` and `head.trusted` first.
 */
export function parseRequestHead(buffer: Buffer, start: number, end: number, head: RawRequestHead): number {
  const behind = parseRegularRequest(buffer, start, end, head);
  return behind === REFUSED ? parseIrregularRequest(buffer, start, end, head) : behind;
}

function parseIrregularRequest(buffer: Buffer, start: number, end: number, head: RawRequestHead): number {
  const { bytes, behind } = regularRequestHead(buffer, start, Math.min(end, start + MAX_HEAD_BYTES));
  if (parseRegularRequest(bytes, 0, bytes.length, head) === REFUSED) return REFUSED;
  head.irregular = true;
  return behind ?? (end - start > MAX_HEAD_BYTES ? refuse(head, 'headers-too-large') : INCOMPLETE);
}

function parseRegularRequest(buffer: Buffer, start: number, end: number, head: RawRequestHead): number {
  head.reset(buffer, start);
  let at = start;
  while (at < end && TOKEN[buffer[at] ?? 0] !== 0) at++;
  if (at - start > MAX_METHOD_BYTES) return refuse(head, 'method-too-long');
  if (at >= end) return INCOMPLETE;
  if (buffer[at] !== SP || at === start) return refuse(head, 'request-line-invalid');
  head.method = methodAt(buffer, start, at);

  const target = ++at;
  let marks = 0;
  let mark = 0;
  while (at < end && (mark = TARGET[buffer[at] ?? 0] ?? 0) !== 0) {
    marks |= mark;
    at++;
  }
  if (at - target > MAX_TARGET_BYTES) return refuse(head, 'target-too-long');
  if (at >= end) return INCOMPLETE;
  if (buffer[at] !== SP || at === target)
    return refuse(head, buffer[at] === CR ? 'request-line-invalid' : 'target-invalid');
  head.targetStart = target;
  head.targetEnd = at++;

  const version = versionAt(buffer, at, end);
  if (version === NEEDS_MORE) return INCOMPLETE;
  if (version < 0)
    return refuse(head, version === NOT_HTTP ? 'request-line-invalid' : 'http-version-unsupported');
  at += 8;
  if (at < end && buffer[at] !== CR) return refuse(head, 'request-line-invalid');
  if (at + 1 >= end) return INCOMPLETE;
  if (buffer[at + 1] !== LF) return refuse(head, 'request-line-invalid');
  head.minor = version;

  requestFields.trusted = head.trusted;
  const behind = requestFields.parse(buffer, at + 2, end, head.fields);
  if ((behind === INCOMPLETE ? end : behind) - start > MAX_HEAD_BYTES)
    return refuse(head, 'headers-too-large');
  if (behind === REFUSED) return refuse(head, requestFields.problem);
  if (behind === INCOMPLETE) return INCOMPLETE;
  head.end = behind;
  const problem = takeRequestFields(head, marks);
  return problem === undefined ? behind : refuse(head, problem);
}

/** Applies the parsed headers to the head. */
function takeRequestFields(head: RawRequestHead, marks: number): RequestFault | undefined {
  const summary = requestFields;
  head.proxyAuthorization = summary.proxyAuthorization;
  head.chunked = summary.chunked;
  head.contentLength = summary.chunked ? -1 : Math.max(summary.contentLength, 0);
  head.close = summary.close || (head.minor === 0 && !summary.keepAlive);
  head.acceptsTrailers = summary.acceptsTrailers;
  head.hostStart = summary.hostStart;
  head.hostEnd = summary.hostEnd;
  // RFC 9112 section 6.1: HTTP/1.0 has no chunked coding, so such a message is suspect.
  if (summary.chunked && head.minor === 0) return 'transfer-encoding-unsupported';
  if (summary.hosts > 1) return 'host-repeated';
  if (summary.hosts === 0 && head.minor === 1) return 'host-missing';
  // RFC 9110 section 10.1.1: ignored in 1.0 and without a body.
  if (summary.expectsContinue) head.expectContinue = head.minor === 1 && head.contentLength !== 0;
  if (summary.upgrade !== '' && summary.upgradeOption && isTunnelled(summary.upgrade, head))
    head.upgrade = summary.upgrade;
  return resolveTarget(head, marks, summary.hosts === 1);
}

/** Whether an upgrade is passed on. Any other is ignored (RFC 9110 section 7.8), and its request is an ordinary one. */
function isTunnelled(protocol: string, { method, minor, contentLength }: RawRequestHead): boolean {
  // With a body, an upgrade would leave the start of the tunnel ambiguous.
  if (minor === 0 || contentLength !== 0) return false;
  // HTTP/2 through a tunnel would bypass every rule of the gateway.
  if (protocol === 'h2c') return false;
  // RFC 2817 section 3: a client that requires TLS sends OPTIONS. Apache HttpClient offers it with every GET.
  return !protocol.startsWith('tls/') || method === 'OPTIONS';
}

/**
 * Parses a response head in `buffer[start, end)`. Returns the offset after it, {@link INCOMPLETE}, or {@link REFUSED} with
 * `head.problem` set.
 */
export function parseResponseHead(buffer: Buffer, start: number, end: number, head: RawResponseHead): number {
  const behind = parseRegularResponse(buffer, start, end, head);
  return behind === REFUSED ? parseIrregularResponse(buffer, start, end, head) : behind;
}

function parseIrregularResponse(buffer: Buffer, start: number, end: number, head: RawResponseHead): number {
  const { bytes, behind = INCOMPLETE } = regularResponseHead(buffer, start, end);
  if (parseRegularResponse(bytes, 0, bytes.length, head) === REFUSED) return REFUSED;
  // The backend may have meant another end of the response, so its connection is not reused.
  head.close = true;
  return behind;
}

function parseRegularResponse(buffer: Buffer, start: number, end: number, head: RawResponseHead): number {
  head.reset(buffer);
  const version = versionAt(buffer, start, end);
  if (version === NEEDS_MORE) return INCOMPLETE;
  if (version < 0) return broken(head, 'response-status-line-invalid');
  let at = start + 8;
  if (at + 4 >= end) return INCOMPLETE;
  const a = (buffer[at + 1] ?? 0) - ZERO;
  const b = (buffer[at + 2] ?? 0) - ZERO;
  const c = (buffer[at + 3] ?? 0) - ZERO;
  if (buffer[at] !== SP || a < 1 || a > 9 || b < 0 || b > 9 || c < 0 || c > 9) {
    return broken(head, 'response-status-line-invalid');
  }
  head.minor = version;
  head.status = a * 100 + b * 10 + c;
  at += 4;
  // Some servers leave out the space before an empty reason phrase.
  if (buffer[at] !== SP && buffer[at] !== CR) return broken(head, 'response-status-line-invalid');
  while (at < end && VALUE[buffer[at] ?? 0] === 1) at++;
  if (at < end && buffer[at] !== CR) return broken(head, 'response-status-line-invalid');
  if (at + 1 >= end) return INCOMPLETE;
  if (buffer[at + 1] !== LF) return broken(head, 'response-status-line-invalid');

  const summary = responseFields;
  const behind = summary.parse(buffer, at + 2, end, head.fields);
  if (behind === INCOMPLETE) return INCOMPLETE;
  if (behind === REFUSED) return broken(head, RESPONSE_FAULTS[summary.problem]);
  head.chunked = summary.chunked;
  head.contentLength = summary.contentLength;
  // RFC 9112 section 6.1: the connection is closed after chunks in HTTP/1.0.
  head.close = summary.close || (version === 0 && (summary.chunked || !summary.keepAlive));
  head.upgrade = summary.upgradeOption;
  head.keepAliveSeconds = summary.keepAliveSeconds;
  head.proxyAuthenticate = summary.proxyAuthenticate;
  return behind;
}

function refuse(head: RawRequestHead, problem: RequestFault): typeof REFUSED {
  head.problem = problem;
  return REFUSED;
}

function broken(head: RawResponseHead, problem: ResponseFault): typeof REFUSED {
  head.problem = problem;
  return REFUSED;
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
const NOT_HTTP = -2;
const OTHER_VERSION = -3;

/** Returns the minor version of `HTTP/1.x` at `at`, or one of the negative results above. */
function versionAt(buffer: Buffer, at: number, end: number): number {
  const available = Math.min(end - at, VERSION.length);
  for (let i = 0; i < available; i++) {
    if (buffer[at + i] !== VERSION[i]) return i === 5 || i === 6 ? OTHER_VERSION : NOT_HTTP;
  }
  if (at + 8 > end) return NEEDS_MORE;
  const minor = (buffer[at + 7] ?? 0) - ZERO;
  return minor === 0 || minor === 1 ? minor : OTHER_VERSION;
}
