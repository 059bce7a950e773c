/** Presents a request to ModSecurity in the same form, whichever protocol carried it. */
import { GRPC_PATH } from '../../shared/formats/http/grpc-path.js';
import { trimOws } from '../../shared/formats/http/white-space.js';
import type { CheckedRequest, CheckSubject } from '../../engine/pipeline/exchange/backend/backend-checks.js';
import type { RequestHead } from '../../engine/pipeline/exchange/message/heads.js';
import { headerCase } from '../../shared/formats/seclang/rule-parts.js';
import type { Transaction } from './inspector/protocol.js';

/**
 * - `none`: there is no body, or the bytes after the head belong to a WebSocket
 * - `grpc`: a stream of binary messages, which may wait for a response before it ends
 * - `fields`: a form, JSON or XML, every value of which the rules inspect
 * - `upload`: anything else
 */
export type BodyKind = 'none' | 'grpc' | 'fields' | 'upload';

const FIELDS_TYPE =
  /^(?:application\/x-www-form-urlencoded|(?:application|text)\/(?:[\w.-]+\+)?(?:json|xml))/i;
const GRPC_TYPE = /^application\/grpc(?:$|[+;])/;

/** The content type alone is not enough, or any client could hide a body from the rules with it. */
function mayBeGrpc({ request, backend, rule }: CheckSubject): boolean {
  if (rule?.route.startsWith('GRPCRoute/') === true) return true;
  return backend?.upstream?.isHttp2 === true && GRPC_PATH.test(request.path);
}

export function bodyKindOf(subject: CheckSubject): BodyKind {
  const { request } = subject;
  if (request.upgrade !== '') return 'none';
  const type = request.fields.get('content-type') ?? '';
  if (request.method === 'POST' && GRPC_TYPE.test(type) && mayBeGrpc(subject)) return 'grpc';
  if (request.contentLength === 0) return 'none';
  return FIELDS_TYPE.test(type) ? 'fields' : 'upload';
}

/**
 * Only JSON counts, and only with codings that have a header of their own. A backend may ignore `Content-Encoding`,
 * and other compressed bodies can be made to parse as something that the rules have not seen.
 */
export function isCompressedJson({ request: { fields } }: CheckSubject): boolean {
  return (
    /^(?:(?:x-)?gzip|deflate)$/i.test(fields.get('content-encoding') ?? '') &&
    /^(?:application|text)\/(?:[\w.-]+\+)?json\s*(?:;|$)/i.test(fields.get('content-type') ?? '')
  );
}

/** In lower case, without parameters. */
export function mediaTypeOf({ request }: CheckSubject): string {
  return trimOws((request.fields.get('content-type') ?? '').split(';', 1).join()).toLowerCase();
}

/** The beginning of a body. ModSecurity reads no field of a multipart body without its final boundary. */
export function beginningOf({ request, body }: CheckedRequest, bytes: number): Buffer {
  const type = request.fields.get('content-type') ?? '';
  const [, boundary] = /^multipart\//i.test(type) ? (/boundary="?([^";, ]{1,70})/i.exec(type) ?? []) : [];
  const beginning = body.subarray(0, bytes);
  if (boundary === undefined) return beginning;
  return Buffer.concat([beginning, Buffer.from(`\r\n--${boundary}--\r\n`, 'latin1')]);
}

export interface TransactionParts extends Pick<Transaction, 'id' | 'flags' | 'uri' | 'decompression'> {
  readonly authority: string;
}

export function transactionOf(
  checked: CheckedRequest,
  { id, flags, uri, authority, decompression }: TransactionParts,
): Transaction {
  const { request, client } = checked;
  const headers = ['Host', authority, ...framingOf(checked)];
  request.fields.forEach((name, value) => {
    if (!isFraming(name)) headers.push(headerCase(name), value);
  });
  return {
    id,
    flags,
    client: client.address,
    port: client.port,
    method: request.method,
    // ModSecurity ignores what follows a #, but a backend may not.
    uri: uri.replaceAll('#', '%23'),
    version: request.protocol,
    headers,
    decompression,
  };
}

const isFraming = (name: string): boolean =>
  name === 'host' || name === 'content-length' || name === 'transfer-encoding';

const expectsBody = ({ method }: RequestHead): boolean => ['POST', 'PUT', 'PATCH'].includes(method);

/** The codecs have taken these headers out of the request. */
function framingOf({ request, body, isWholeBody }: CheckedRequest): readonly string[] {
  if (request.upgrade !== '') return ['Connection', 'Upgrade', 'Upgrade', request.upgrade];
  const length = request.contentLength < 0 && isWholeBody ? body.length : request.contentLength;
  if (length < 0) return ['Transfer-Encoding', 'chunked'];
  return length > 0 || expectsBody(request) ? ['Content-Length', String(length)] : [];
}
