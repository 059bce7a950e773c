import { policyFix } from '../../shared/ir/cache-sharing.js';

/** The cause and the remedy for each value of `detail` in `Cache-Status`. */
const MEANINGS: ReadonlyMap<string, string> = new Map([
  [
    'no-lifetime',
    `the response has no max-age or Expires; send one from the backend${policyFix('freshness.defaultTTL', { hasDefaultTtl: true })}`,
  ],
  [
    'zero-lifetime',
    'the response expires at once, by max-age=0, a past Expires or a TTL of 0s in the policy; give it a longer lifetime there if all clients may share it',
  ],
  [
    'temporary-status',
    'a response with this status, such as a temporary redirect, needs its own lifetime; send max-age from the backend if all clients may share it',
  ],
  [
    'ignored-query',
    'the response is a redirect, and key.query ignores or reorders parameters of the request; list tracking parameters in strip.query instead',
  ],
  ['signed', 'the signature of the request covers a part that the cache would have to change'],
  ['policy', 'the request has a cookie or header that is listed in bypass of the policy'],
  [
    'proxy-cache-off',
    'a snippet has no proxy_cache for this location, or has an unsupported cache directive; see the Events of the Ingress',
  ],
  ['filter', 'a TricksterFilter called request.cache.bypass(), or changed Authorization'],
  ['proxy-cache-bypass', 'a proxy_cache_bypass condition of a snippet is true'],
  ['proxy-no-cache', 'a proxy_no_cache condition of a snippet is true'],
  [
    'proxy-cache-valid',
    'the response has no lifetime, and no proxy_cache_valid of the snippet covers its status',
  ],
  ['proxy-cache-min-uses', 'the URL has been requested fewer times than proxy_cache_min_uses of the snippet'],
  ['snippet', 'a snippet has a cache key or a bypass condition, which time series do not support'],
  [
    'no-store',
    'the response has "Cache-Control: no-store"; remove it in the backend if the response may be shared',
  ],
  ['no-cache', 'the response has "Cache-Control: no-cache" and no validator; send an ETag or Last-Modified'],
  [
    'private',
    'the response has "Cache-Control: private"; remove it in the backend if the response may be shared',
  ],
  [
    'set-cookie',
    `the response sets a cookie, so it may be personal; if all clients may share it, remove Set-Cookie in the backend${policyFix('bypass.setCookie: Ignore', { ignoresSetCookie: true }, { setsCookie: true })}`,
  ],
  ['vary', 'the response has "Vary: *"; list the relevant headers instead'],
  [
    'authorization',
    'the request is authenticated; send "Cache-Control: public" with a max-age if all users may see the response',
  ],
  [
    'size',
    'the response is too large; raise limits.maxObjectSize in the policy, or max_object_size_bytes and the size of the cache',
  ],
  ['stream', 'the responses are event streams, or have no Content-Length and did not end within a minute'],
  ['not-kept', 'the response was purged while it arrived, or the cache had no room for it'],
  [
    'status',
    'the backend sent a 206 or 304, which is not a whole response; a request without Range and conditional headers is cached',
  ],
  ['must-understand', 'the response has "Cache-Control: must-understand" and an unknown status'],
  ['head', 'only responses to GET are cached, and this was a HEAD request; use curl without -I'],
  // Time series queries.
  ['volatile', 'all points of the range may still change; see timeSeries.volatileWindow in the policy'],
  ['retention', 'all points of the range are older than timeSeries.retention in the policy'],
  ['parameters', 'the query, its start, end or step is missing or invalid'],
  ['window', 'the range ends before it starts, or has too many steps'],
  ['content-type', 'the parameters are neither in the URL nor in a form body'],
  ['form-size', 'the form body is larger than 64 KiB'],
  ['at-modifier', 'the @ modifier depends on the range, or refers to points that may still change'],
  ['query-not-understood', 'the query uses syntax that the time series cache does not support'],
  ['query-too-complex', 'the query has more than 10,000 tokens, 32 nested brackets, or a very long number'],
  [
    'memory-budget',
    'the memory budget was used up; see engine.memory_budget_bytes in the configuration file',
  ],
  ['not-shared', 'the request waited for a response that was private or too large to share'],
  ['no-buckets', 'the query does not group by a time bucket'],
  ['no-window', 'the query has no time range'],
]);

/** Values that end with a name. */
const FAMILIES: readonly (readonly [prefix: string, meaning: string])[] = [
  ['function-', 'the result of this function depends on the whole range, or the function is unknown'],
  [
    'header-',
    'equal queries differ in this request header; if it selects no tenant or user and never changes a result, list it in timeSeries.ignoreHeaders of the policy',
  ],
  ['parameter-', 'this parameter applies to the whole response'],
];

/** The meaning of each `fwd` value of `Cache-Status` (RFC 9211 §2.2), which says why the cache had no response to serve. */
const FORWARD_REASONS: ReadonlyMap<string, string> = new Map([
  [
    'uri-miss',
    'the URL was not in the cache yet, or was evicted; if this stays high, list tracking parameters in strip.query, or enlarge the cache',
  ],
  [
    'vary-miss',
    'the URL was cached for other request headers; have the backend list in Vary only the headers that change the response',
  ],
  [
    'stale',
    'the cached response had expired, or has no lifetime and is revalidated every time; send a longer max-age or stale-while-revalidate from the backend',
  ],
  ['partial', 'only a part of the range was cached, and the rest was fetched'],
  ['method', 'the method is not cacheable; only GET and HEAD are served from the cache'],
  [
    'request',
    'the request demanded a response from the backend by Cache-Control, If-Match or If-Unmodified-Since, or had a body',
  ],
  [
    'bypass',
    'the request has a cookie or header that is listed in bypass of the policy, or matched proxy_cache_bypass of a snippet',
  ],
]);

const ERROR_RESPONSE = `the backend sent an error without a lifetime; send max-age with it${policyFix('freshness.statusTTLs', { hasDefaultTtl: true })}`;

/** `reason` is a `detail` or `fwd` value of `Cache-Status`, or `error-response`. */
export function missMeaning(reason: string): string | undefined {
  return reason === 'error-response'
    ? ERROR_RESPONSE
    : (refusalMeaning(reason) ?? FORWARD_REASONS.get(reason));
}

function refusalMeaning(word: string): string | undefined {
  return MEANINGS.get(word) ?? FAMILIES.find(([prefix]) => word.startsWith(prefix))?.[1];
}

/** `word: meaning`, or the word alone if it explains itself. */
export function describeRefusal(word: string, status = 200): string {
  const meaning = word === 'no-lifetime' && status >= 400 ? ERROR_RESPONSE : missMeaning(word);
  return meaning === undefined ? word : `${word}: ${meaning}`;
}
