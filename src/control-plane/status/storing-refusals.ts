/** The cause and the remedy for each value of `detail` in `Cache-Status`. */
const MEANINGS: ReadonlyMap<string, string> = new Map([
  [
    'no-lifetime',
    'the response has no max-age or Expires; send one, or set freshness.defaultTTL in the policy',
  ],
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
    'the response sets a cookie; set bypass.setCookie: Ignore in the policy to cache it without the cookie',
  ],
  ['vary', 'the response has "Vary: *"; list the relevant headers instead'],
  [
    'authorization',
    'the request is authenticated; send "Cache-Control: public" if all users may see the response',
  ],
  [
    'size',
    'the response is too large; raise limits.maxObjectSize in the policy, or max_object_size_bytes and the size of the cache',
  ],
  ['stream', 'the responses are event streams, or have no Content-Length and did not end within a minute'],
  ['not-kept', 'the response was purged while it arrived, or the cache had no room for it'],
  ['status', 'the status of the response is not cacheable'],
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
  ['no-buckets', 'the query does not group by a time bucket'],
  ['no-window', 'the query has no time range'],
]);

/** Values that end with a name. */
const FAMILIES: readonly (readonly [prefix: string, meaning: string])[] = [
  ['function-', 'the result of this function depends on the whole range, or the function is unknown'],
  ['parameter-', 'this parameter applies to the whole response'],
];

export function refusalMeaning(word: string): string | undefined {
  return MEANINGS.get(word) ?? FAMILIES.find(([prefix]) => word.startsWith(prefix))?.[1];
}

/** `word: meaning`, or the word alone if it explains itself. */
export function describeRefusal(word: string, status = 200): string {
  if (word === 'no-lifetime' && status >= 400)
    return `${word}: errors are cached only with freshness.statusTTLs in the policy, a negative cache, or a lifetime from the backend`;
  const meaning = refusalMeaning(word);
  return meaning === undefined ? word : `${word}: ${meaning}`;
}
