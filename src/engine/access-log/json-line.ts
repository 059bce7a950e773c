import type { ExchangeRecord } from '../exchange/exchange-record.js';

type JsonEntry = Readonly<Record<keyof typeof JSON_FIELDS, string | number | undefined>>;

/** Members of a line of the format `json`, and what they mean for docs/reference/access-log.md. */
export const JSON_FIELDS = {
  time: 'when it ended',
  listener: 'socket, such as `tcp/127.0.0.1:80`',
  client: 'address of the client',
  user: 'who has signed in, with `access_log.users`',
  method: 'as the client sent it, like the next two',
  authority: 'host and port that were asked for',
  path: 'path with the query',
  protocol: 'such as `HTTP/1.1`',
  status: '0 when the client left before',
  requestBytes: 'of the body',
  responseBytes: 'of the body',
  durationMs: 'from the first byte of the request to the last one of the answer',
  route: 'route that answered for it',
  rule: 'number of its rule, from 0 on',
  backend: 'such as `Service/shop/web/80`',
  endpoint: 'address and port of the last attempt',
  attempts: 'how often a backend was asked',
  cache: 'what the cache had to say, such as `hit`',
  termination: 'how it ended, see below',
  detail: 'what went wrong',
  userAgent: '`User-Agent` of the request',
} as const;

/** A line of the format `json`; what is not known is left out. */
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
