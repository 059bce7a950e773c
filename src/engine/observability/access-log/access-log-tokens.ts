import { ASN, COUNTRY } from '../../../shared/ir/geoip.js';
import { locate } from '../../pipeline/exchange/client-address/client-location.js';
import { authorityOf } from '../../pipeline/exchange/attempts/endpoint-names.js';
import type { AttemptRecord, ExchangeRecord } from '../../pipeline/exchange/exchange-record.js';
import { requestIdOf } from '../../pipeline/exchange/message/request-id.js';
import * as nginx from '../nginx/nginx-variables.js';
import { routeObjectOf } from '../../../shared/formats/object-keys.js';
import { traceIdOf } from '../../pipeline/exchange/trace-parent.js';

const MONTHS = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];

let lastSecond = NaN;
let lastClfTime = '';

/** Time as the common log format has it: `[29/Nov/2026:22:12:54 +0000]` */
export function clfTime(time: Date): string {
  const second = Math.floor(time.getTime() / 1_000);
  if (second !== lastSecond) lastClfTime = formatClfTime(time);
  lastSecond = second;
  return lastClfTime;
}

function formatClfTime(time: Date): string {
  const two = (value: number): string => String(value).padStart(2, '0');
  const clock = [time.getUTCHours(), time.getUTCMinutes(), time.getUTCSeconds()].map(two).join(':');
  const month = MONTHS[time.getUTCMonth()] ?? '';
  return `[${two(time.getUTCDate())}/${month}/${String(time.getUTCFullYear())}:${clock} +0000]`;
}

/** `2026-11-29T22:12:54+00:00` */
export function isoTime(time: Date): string {
  return `${time.toISOString().slice(0, -'.000Z'.length)}+00:00`;
}

/** Whether the token requires an argument in braces. */
export function needsArgument({ argument }: AccessLogToken): boolean {
  return argument !== undefined && !argument.test('');
}

/** Writes one value of a line. `argument` is the text in braces, in lower case. */
type Write = (record: ExchangeRecord, time: Date, argument: string) => string;

export interface AccessLogToken {
  /** For docs/reference/access-log.md. */
  readonly meaning: string;
  readonly write: Write;
  /** The allowed argument in braces before the letter. If absent, no argument is allowed. */
  readonly argument?: RegExp;
  /** The value holds no unescaped text of a client or user. */
  readonly isPlain?: true;
}

const NEEDS_ESCAPE = /["\\\u0000-\u001f\u007f]/;

/** Control characters and quotes come from clients: they must not break lines or fields apart. */
export function escaped(value: string): string {
  return NEEDS_ESCAPE.test(value) ? JSON.stringify(value).slice(1, -1) : value;
}

/** Escapes quotes, backslashes and unprintable bytes as `\xHH`, as nginx does. Its log parsers end a field at any quote. */
export function escapedLikeNginx(value: string): string {
  return value.replace(/[^ !#-[\]-~]/gu, (character) =>
    Buffer.from(character, character > '\xff' ? 'utf8' : 'latin1')
      .toString('hex')
      .toUpperCase()
      .replace(/../g, '\\x$&'),
  );
}

/** A `state` this long is that of a login, not a word that happens to have the name. */
const LOGIN_STATE = /[?&]state=[^&]{32}/;

/** The path and query for a log. The secrets of an OAuth callback are masked, whether or not it reached its login. */
export function loggedTarget({ originalPath }: ExchangeRecord): string {
  return originalPath.includes('state=') && LOGIN_STATE.test(originalPath)
    ? originalPath.replace(/([?&](?:code|state))=[^&]*/g, '$1=***')
    : originalPath;
}

/** A request that a codec has refused has no request line. */
const isInvalid = ({ originalMethod }: ExchangeRecord): boolean => originalMethod === '';

export function loggedProtocol(record: ExchangeRecord): string | undefined {
  return isInvalid(record) ? undefined : `HTTP/${record.request.protocol}`;
}

const host = (record: ExchangeRecord): string => (isInvalid(record) ? '-' : record.client.authority);
const path = ({ originalPath }: ExchangeRecord): string => originalPath.split('?', 1)[0] ?? '';
const nothing = (): string => '-';
const milliseconds = ({ startedAt, endedAt }: ExchangeRecord): number => endedAt - startedAt;
const TIME_UNITS: Readonly<Record<string, number>> = { '': 1e-3, s: 1e-3, ms: 1, us: 1e3 };

/** The value of `%{unit}T`. */
export function durationIn(unit: string, durationMs: number): number {
  return Math.floor(durationMs * (TIME_UNITS[unit] ?? 1e-3));
}

/** Letters of Apache's log formats, by letter. */
export const ACCESS_LOG_TOKENS: ReadonlyMap<string, AccessLogToken> = new Map(
  Object.entries<AccessLogToken>({
    h: { meaning: 'The client IP', write: ({ client }) => client.address },
    a: { meaning: 'The client IP', write: ({ client }) => client.address },
    A: {
      meaning: 'The local address that the client connected to',
      write: ({ context }) => context.localAddress,
    },
    p: { meaning: 'The local port that the client connected to', write: ({ client }) => String(client.port) },
    l: { meaning: 'Always `-` (identd is not supported)', write: nothing, isPlain: true },
    u: {
      meaning: 'The authenticated user, or `-`; the named formats need `access_log.users` for it',
      write: ({ caller }) => (caller?.user ?? '') || '-',
    },
    t: {
      meaning: 'The time at which the request ended: `[29/Nov/2026:22:12:54 +0000]`',
      write: (_record, time) => clfTime(time),
      isPlain: true,
    },
    r: {
      meaning: 'The request line as the client sent it',
      write: (record) =>
        isInvalid(record)
          ? '-'
          : `${record.originalMethod} ${loggedTarget(record)} HTTP/${record.request.protocol}`,
    },
    m: { meaning: 'method', write: ({ originalMethod }) => originalMethod || '-' },
    U: { meaning: 'The path without the query', write: (record) => path(record) || '-' },
    q: {
      meaning: 'The query string, including `?`',
      write: (record) => loggedTarget(record).slice(path(record).length),
    },
    H: { meaning: 'protocol', write: (record) => loggedProtocol(record) ?? '-' },
    v: { meaning: 'The requested host', write: host },
    V: { meaning: 'The requested host', write: host },
    s: {
      meaning: 'The response status; 0 if the client disconnected first',
      write: ({ status }) => String(status),
      isPlain: true,
    },
    b: {
      meaning: 'The response body size in bytes, or `-` if empty',
      write: ({ responseBytes }) => String(responseBytes || '-'),
      isPlain: true,
    },
    B: { meaning: 'The response body size in bytes', write: ({ responseBytes }) => String(responseBytes) },
    I: { meaning: 'The request body size in bytes', write: ({ requestBytes }) => String(requestBytes) },
    D: {
      meaning: 'The duration in microseconds',
      write: (record) => String(Math.round(milliseconds(record) * 1000)),
    },
    T: {
      meaning: 'The duration in seconds; `%{ms}T` in milliseconds, `%{us}T` in microseconds',
      argument: /^(?:s|ms|us|)$/,
      write: (record, _time, unit) => String(durationIn(unit, milliseconds(record))),
    },
    i: {
      meaning: 'A request header: `%{User-Agent}i`',
      argument: /./,
      write: ({ request }, _time, name) => request.fields.get(name) ?? '-',
    },
    o: {
      meaning: 'A response header, as the client got it: `%{Content-Type}o`',
      argument: /./,
      write: ({ responseHeaders }, _time, name) => (responseHeaders?.get(name) ?? '') || '-',
    },
  }),
);

export interface AccessLogExtension {
  readonly meaning: string;
  readonly write: (record: ExchangeRecord, time: Date) => string;
}

/** A token with one value for each attempt, separated as in nginx. */
function perAttempt(
  meaning: string,
  valueOf: (attempt: AttemptRecord, record: ExchangeRecord) => string | number,
): AccessLogExtension {
  return {
    meaning: `${meaning} of each backend attempt`,
    write: (record) => record.attemptRecords?.map((attempt) => valueOf(attempt, record)).join(', ') ?? '-',
  };
}

/** Trickster's `%{…}x` tokens, this engine's additions, and variables of ingress-nginx under their own names. */
export const ACCESS_LOG_EXTENSIONS: ReadonlyMap<string, AccessLogExtension> = new Map(
  Object.entries<AccessLogExtension>({
    'cache-status': {
      meaning: 'The cache status, such as `hit`',
      write: ({ cacheResult }) => cacheResult || '-',
    },
    engine: {
      meaning: '`ObjectProxyCache` if the cache was consulted, otherwise `HTTPProxy`',
      write: ({ cacheResult }) => (cacheResult === '' ? 'HTTPProxy' : 'ObjectProxyCache'),
    },
    backend: {
      meaning: 'The backend, such as `Service/shop/web/80`',
      write: ({ backend }) => backend?.upstream?.key ?? '-',
    },
    endpoint: {
      meaning: 'The endpoint address and port of the last attempt',
      write: ({ endpoint }) => (endpoint ? `${endpoint.address}:${String(endpoint.port)}` : '-'),
    },
    'path-config': {
      meaning: 'The route and the index of its rule',
      write: ({ rule }) => (rule ? `${rule.route}/${String(rule.index)}` : '-'),
    },
    listener: {
      meaning: 'The listener socket, such as `tcp/127.0.0.1:80`',
      write: ({ context }) => context.listener,
    },
    peer: {
      meaning: 'The peer address of the connection, which is the last proxy if there is one',
      write: ({ context }) => context.remoteAddress,
    },
    country: {
      meaning: "The client's country, with a [GeoIP](../guides/geoip.md) database",
      write: ({ client }) => (locate(client, COUNTRY) ?? '') || '-',
    },
    asn: {
      meaning: "The client's autonomous system number, with a GeoIP database",
      write: ({ client }) => (locate(client, ASN) ?? '') || '-',
    },
    'would-deny': {
      meaning: 'The controls in [detect mode](../guides/detect-mode.md) that would have refused the request',
      write: ({ wouldDeny }) => wouldDeny?.join(',') ?? '-',
    },
    attempts: { meaning: 'The number of backend attempts', write: ({ attempts }) => String(attempts) },
    termination: {
      meaning: 'How the request ended; see [termination values](#termination-values)',
      write: ({ termination }) => termination,
    },
    cause: {
      meaning: 'The [cause](causes.md) with which the gateway refused or ended the request',
      write: ({ cause }) => cause ?? '-',
    },
    'grpc-status': { meaning: 'The gRPC status as a number', write: ({ grpc }) => String(grpc?.code ?? '-') },
    detail: { meaning: 'The error, if any', write: ({ detail }) => detail || '-' },
    req_id: {
      meaning: 'The [request ID](#request-ids)',
      write: (record) => requestIdOf(record) ?? '-',
    },
    'trace-id': { meaning: 'The trace ID', write: (record) => traceIdOf(record) ?? '-' },
    namespace: {
      meaning: 'The namespace of the route or Ingress',
      write: ({ rule }) => rule?.namespace ?? '-',
    },
    'route-name': {
      meaning: 'The name of the route or Ingress',
      write: ({ rule }) => (rule ? routeObjectOf(rule.route).name : '-'),
    },
    time_iso8601: {
      meaning: 'The time at which the request ended: `2026-11-29T22:12:54+00:00`',
      write: (_record, time) => isoTime(time),
    },
    ssl_protocol: {
      meaning: 'The TLS version, such as `TLSv1.3`',
      write: ({ context }) => context.tlsVersion ?? '-',
    },
    status: {
      meaning: 'The response status; 499 if the client disconnected first',
      write: (record) => String(nginx.nginxStatusOf(record)),
    },
    request_length: {
      meaning: 'The request size in bytes, with headers',
      write: (record) => String(nginx.requestLengthOf(record)),
    },
    request_time: {
      meaning: 'The duration in seconds, such as `0.025`',
      write: (record) => (milliseconds(record) / 1000).toFixed(3),
    },
    body_bytes_sent: {
      meaning: 'The response body size after compression',
      write: (record) => String(nginx.bodyBytesSentOf(record)),
    },
    proxy_upstream_name: { meaning: 'The backend, such as `shop-web-80`', write: nginx.upstreamNameOf },
    proxy_alternative_upstream_name: {
      meaning: 'The canary, if it got the request',
      write: nginx.canaryNameOf,
    },
    upstream_addr: perAttempt('The endpoint', ({ endpoint }) => authorityOf(endpoint)),
    upstream_status: perAttempt('The status', ({ status }) => status || '-'),
    upstream_response_length: perAttempt('The response body size', ({ bytes }) => bytes),
    upstream_response_time: perAttempt('The duration', (attempt, record) =>
      nginx.attemptSecondsOf(attempt, record).toFixed(3),
    ),
  }),
);
