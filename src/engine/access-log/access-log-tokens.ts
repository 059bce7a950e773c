import type { ExchangeRecord } from '../exchange/exchange-record.js';
import { clfTime } from './clf-time.js';

/** Whether the letter makes no sense without something in braces. */
export function needsArgument({ argument }: AccessLogToken): boolean {
  return argument !== undefined && !argument.test('');
}

/** Writes one value of a line; `argument` is what stands in braces. */
type Write = (record: ExchangeRecord, time: Date, argument: string) => string;

export interface AccessLogToken {
  /** For docs/reference/access-log.md. */
  readonly meaning: string;
  readonly write: Write;
  /** What may stand in braces before the letter; absent: nothing. */
  readonly argument?: RegExp;
}

const path = ({ originalPath }: ExchangeRecord): string => originalPath.split('?', 1)[0] ?? '';
const nothing = (): string => '-';
const milliseconds = ({ startedAt, endedAt }: ExchangeRecord): number => endedAt - startedAt;
const TIME_UNITS: Readonly<Record<string, number>> = { '': 1e-3, s: 1e-3, ms: 1, us: 1e3 };

/** Letters of Apache's log formats, by letter. */
export const ACCESS_LOG_TOKENS: ReadonlyMap<string, AccessLogToken> = new Map(
  Object.entries<AccessLogToken>({
    h: { meaning: 'address of the client', write: ({ client }) => client.address },
    a: { meaning: 'address of the client', write: ({ client }) => client.address },
    A: { meaning: 'address that the client connected to', write: ({ context }) => context.localAddress },
    p: { meaning: 'port that the client connected to', write: ({ client }) => String(client.port) },
    l: { meaning: 'always `-`: nobody asks identd', write: nothing },
    u: {
      meaning: 'who has signed in, `-` for nobody; in `common` and `combined` with `access_log.users` only',
      write: ({ caller }) => (caller?.user ?? '') || '-',
    },
    t: {
      meaning: 'time of the end, `[29/Nov/2026:22:12:54 +0000]`',
      write: (_record, time) => clfTime(time),
    },
    r: {
      meaning: 'request line, as the client sent it',
      write: ({ originalMethod, originalPath, request }) =>
        `${originalMethod} ${originalPath} HTTP/${request.protocol}`,
    },
    m: { meaning: 'method', write: ({ originalMethod }) => originalMethod },
    U: { meaning: 'path without the query', write: path },
    q: { meaning: 'query with its `?`', write: (record) => record.originalPath.slice(path(record).length) },
    H: { meaning: 'protocol', write: ({ request }) => `HTTP/${request.protocol}` },
    v: { meaning: 'host that was asked for', write: ({ client }) => client.authority },
    V: { meaning: 'host that was asked for', write: ({ client }) => client.authority },
    s: { meaning: 'status; 0 when the client left before', write: ({ status }) => String(status) },
    b: {
      meaning: 'bytes of the response body, `-` for none',
      write: ({ responseBytes }) => String(responseBytes || '-'),
    },
    B: { meaning: 'bytes of the response body', write: ({ responseBytes }) => String(responseBytes) },
    I: { meaning: 'bytes of the request body', write: ({ requestBytes }) => String(requestBytes) },
    D: {
      meaning: 'microseconds it took',
      write: (record) => String(Math.round(milliseconds(record) * 1000)),
    },
    T: {
      meaning: 'seconds it took; `%{ms}T` milliseconds, `%{us}T` microseconds',
      argument: /^(?:s|ms|us|)$/,
      write: (record, _time, unit) => String(Math.floor(milliseconds(record) * (TIME_UNITS[unit] ?? 1e-3))),
    },
    i: {
      meaning: 'a header field of the request: `%{User-Agent}i`',
      argument: /./,
      write: ({ request }, _time, name) => request.fields.get(name.toLowerCase()) ?? '-',
    },
  }),
);

export interface AccessLogExtension {
  readonly meaning: string;
  readonly write: (record: ExchangeRecord) => string;
}

/** Trickster's `%{…}x` tokens, and what this engine knows besides. */
export const ACCESS_LOG_EXTENSIONS: ReadonlyMap<string, AccessLogExtension> = new Map(
  Object.entries<AccessLogExtension>({
    'cache-status': {
      meaning: 'what the cache had to say, such as `hit`',
      write: ({ cacheResult }) => cacheResult || '-',
    },
    engine: {
      meaning: '`ObjectProxyCache` when the cache was asked, else `HTTPProxy`',
      write: ({ cacheResult }) => (cacheResult === '' ? 'HTTPProxy' : 'ObjectProxyCache'),
    },
    backend: {
      meaning: 'backend, such as `Service/shop/web/80`',
      write: ({ backend }) => backend?.upstream?.key ?? '-',
    },
    endpoint: {
      meaning: 'address and port of the last attempt',
      write: ({ endpoint }) => (endpoint ? `${endpoint.address}:${String(endpoint.port)}` : '-'),
    },
    'path-config': {
      meaning: 'route and number of its rule',
      write: ({ rule }) => (rule ? `${rule.route}/${String(rule.index)}` : '-'),
    },
    listener: { meaning: 'socket, such as `tcp/127.0.0.1:80`', write: ({ context }) => context.listener },
    peer: {
      meaning: 'address of the connection, which is the last proxy if there is one',
      write: ({ context }) => context.remoteAddress,
    },
    attempts: { meaning: 'how often a backend was asked', write: ({ attempts }) => String(attempts) },
    termination: { meaning: 'how it ended, see below', write: ({ termination }) => termination },
    detail: { meaning: 'what went wrong', write: ({ detail }) => detail || '-' },
  }),
);
