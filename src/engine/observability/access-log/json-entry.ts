/** The members of an access log line in the format `json`. */
import { fieldText } from '../../../shared/formats/http/field-text.js';
import { ASN, COUNTRY } from '../../../shared/ir/geoip.js';
import { locate } from '../../pipeline/exchange/client-address/client-location.js';
import { backendMsOf, type ExchangeRecord } from '../../pipeline/exchange/exchange-record.js';
import { requestIdOf } from '../../pipeline/exchange/message/request-id.js';
import { traceIdOf } from '../../pipeline/exchange/trace-parent.js';
import { loggedProtocol, loggedTarget } from './access-log-tokens.js';

export type JsonEntry = Readonly<
  Record<keyof typeof JSON_FIELDS, string | number | readonly string[] | undefined>
>;

/** Members of a line of the format `json`, and what they mean for docs/reference/access-log.md. */
export const JSON_FIELDS = {
  time: 'The time at which the request ended',
  listener: 'The listener socket, such as `tcp/127.0.0.1:80`',
  client: 'The client IP',
  country: "The client's country, with a [GeoIP](../guides/geoip.md) database",
  asn: "The client's autonomous system number, with a GeoIP database",
  user: 'The authenticated user, with `access_log.users`',
  method: 'The request method as the client sent it',
  authority: 'The requested host and port',
  path: 'The path, including the query',
  protocol: 'The protocol, such as `HTTP/1.1`',
  status: 'The response status; 0 if the client disconnected first',
  requestBytes: 'The body size in bytes',
  responseBytes: 'The body size in bytes',
  durationMs: 'The time from the end of the request headers to the last byte of the response',
  backendMs: "The time until the backend's response headers",
  route: 'The route that matched',
  rule: 'The index of the rule, starting at 0',
  backend: 'The backend, such as `Service/shop/web/80`',
  endpoint: 'The endpoint address and port of the last attempt',
  attempts: 'The number of backend attempts',
  cache: 'The cache status, such as `hit`',
  termination: 'How the request ended; see [termination values](#termination-values)',
  cause: 'The [cause](causes.md) with which the gateway refused or ended the request',
  wouldDeny:
    'A list of the controls in [detect mode](../guides/detect-mode.md) that would have refused the request',
  grpcStatus: 'The gRPC status as a number',
  detail: 'The error, if any',
  userAgent: 'The `User-Agent` request header',
  requestId: 'The [request ID](#request-ids)',
  traceId: "The trace ID, from tracing or from the client's `traceparent`",
} as const;

/** Unknown values are undefined, so that `JSON.stringify` omits them. */
export function jsonEntryOf(record: ExchangeRecord, time: Date, withUsers: boolean): JsonEntry {
  const { context, request, rule, backend, endpoint } = record;
  const backendMs = backendMsOf(record);
  return {
    time: time.toISOString(),
    listener: context.listener,
    client: record.client.address,
    country: known(locate(record.client, COUNTRY)),
    asn: known(locate(record.client, ASN)),
    user: withUsers ? known(record.caller?.user) : undefined,
    method: record.originalMethod,
    authority: record.client.authority,
    path: fieldText(loggedTarget(record)),
    protocol: loggedProtocol(record),
    status: record.status,
    requestBytes: record.requestBytes,
    responseBytes: record.responseBytes,
    durationMs: rounded(record.endedAt - record.startedAt),
    backendMs: backendMs === undefined ? undefined : rounded(backendMs),
    route: rule?.route,
    rule: rule?.index,
    backend: backend?.upstream?.key,
    endpoint: endpoint && `${endpoint.address}:${String(endpoint.port)}`,
    attempts: record.attempts,
    cache: record.cacheResult || undefined,
    termination: record.termination,
    cause: record.cause,
    wouldDeny: record.wouldDeny,
    grpcStatus: record.grpc?.code,
    detail: record.detail || undefined,
    userAgent: known(request.fields.get('user-agent')),
    requestId: known(requestIdOf(record)),
    traceId: traceIdOf(record),
  };
}

export function known(text: string | undefined): string | undefined {
  return text === undefined || text === '' ? undefined : fieldText(text);
}

export function rounded(milliseconds: number): number {
  return Math.round(milliseconds * 1000) / 1000;
}
