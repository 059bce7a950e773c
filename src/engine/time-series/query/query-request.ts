import type { Exchange } from '../../pipeline/exchange/exchange.js';
import { PlainRequestHead, type RequestHead } from '../../pipeline/exchange/message/heads.js';
import { acceptedCodings } from './accepted-codings.js';
import type { SubQuery } from '../provider.js';
import type { QueryRequest } from './database-request.js';

export function queryRequestOf(
  { request, backend }: Exchange,
  body: Buffer | undefined,
  requestedAtMs: number,
): QueryRequest {
  const { method, path, queryStart, fields } = request;
  return {
    method,
    path: path.slice(0, queryStart),
    search: path.slice(queryStart + 1),
    contentType: (fields.get('content-type') ?? '').toLowerCase(),
    accept: fields.get('accept'),
    body,
    stepAlignment: backend?.policy?.stepAlignment ?? 'off',
    requestedAtMs,
  };
}

/** Client headers that apply only to the client's own response. */
const STRIPPED_HEADERS = ['if-none-match', 'if-modified-since', 'range', 'if-range'];

/** Makes the backend send the whole response, in a coding that the gateway can also decode. */
export function stripConditionalHeaders({ fields }: RequestHead): void {
  for (const name of STRIPPED_HEADERS) fields.remove(name);
  const codings = acceptedCodings(fields.get('accept-encoding'));
  if (codings.length > 0) fields.set('accept-encoding', codings.join(', '));
  else fields.remove('accept-encoding');
}

/**
 * The head of a subrequest on behalf of a client. Small ranges are requested without compression, which would
 * cost the backend and the gateway more than it saves.
 */
export function subRequestHead(
  { request }: Exchange,
  { path, body, contentType }: SubQuery,
  isLong: boolean,
): PlainRequestHead {
  const head = PlainRequestHead.of(request);
  stripConditionalHeaders(head);
  head.fields.remove('expect');
  if (!isLong) head.fields.remove('accept-encoding');
  head.path = path;
  if (contentType !== undefined) head.fields.set('content-type', contentType);
  if (body) {
    head.contentLength = body.length;
    head.fields.set('content-length', String(body.length));
  }
  return head;
}
