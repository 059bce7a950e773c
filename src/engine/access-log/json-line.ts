import type { ExchangeRecord } from '../exchange/exchange-record.js';

type JsonEntry = Readonly<Record<keyof typeof JSON_FIELDS, string | number | undefined>>;

/** Members of a line of the format `json`, and what they mean for docs/reference/access-log.md. */
export const JSON_FIELDS = {
  time: 'The time at which the request ended',
  listener: 'The listener socket, such as `tcp/127.0.0.1:80`',
  client: 'The client IP',
  user: 'The authenticated user, with `access_log.users`',
  method: 'The request method as the client sent it',
  authority: 'The requested host and port',
  path: 'The path, including the query',
  protocol: 'The protocol, such as `HTTP/1.1`',
  status: 'The response status; 0 if the client disconnected first',
  requestBytes: 'The body size in bytes',
  responseBytes: 'The body size in bytes',
  durationMs: 'The time from the first byte of the request to the last byte of the response',
  route: 'The route that matched',
  rule: 'The index of the rule, starting at 0',
  backend: 'The backend, such as `Service/shop/web/80`',
  endpoint: 'The endpoint address and port of the last attempt',
  attempts: 'The number of backend attempts',
  cache: 'The cache status, such as `hit`',
  termination: 'How the request ended; see [termination values](#termination-values)',
  detail: 'The error, if any',
  userAgent: 'The `User-Agent` request header',
} as const;

/** Formats a line in the `json` format. Unknown values are omitted. */
export function jsonLine(record: ExchangeRecord, time: Date): string {
  return lineOf(record, time, undefined);
}

export function jsonLineWithUser(record: ExchangeRecord, time: Date): string {
  return lineOf(record, time, record.caller?.user);
}

function lineOf(record: ExchangeRecord, time: Date, user: string | undefined): string {
  const { context, request, rule, backend, endpoint } = record;
  const entry: JsonEntry = {
    time: time.toISOString(),
    listener: context.listener,
    client: record.client.address,
    user: user === '' ? undefined : user,
    method: record.originalMethod,
    authority: record.client.authority,
    path: record.originalPath,
    protocol: `HTTP/${request.protocol}`,
    status: record.status,
    requestBytes: record.requestBytes,
    responseBytes: record.responseBytes,
    durationMs: rounded(record.endedAt - record.startedAt),
    route: rule?.route,
    rule: rule?.index,
    backend: backend?.upstream?.key,
    endpoint: endpoint && `${endpoint.address}:${String(endpoint.port)}`,
    attempts: record.attempts,
    cache: record.cacheResult || undefined,
    termination: record.termination,
    detail: record.detail || undefined,
    userAgent: request.fields.get('user-agent'),
  };
  return JSON.stringify(entry);
}

function rounded(milliseconds: number): number {
  return Math.round(milliseconds * 1000) / 1000;
}
