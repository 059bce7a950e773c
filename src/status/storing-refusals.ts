/** What words of `Cache-Status: …; detail=` mean, for those who ask why nothing is stored. */
const MEANINGS: ReadonlyMap<string, string> = new Map([
  ['no-lifetime', 'the backend does not say how long they are fresh; freshness.defaultTTL of the policy can'],
  ['no-store', 'the backend says "Cache-Control: no-store"'],
  ['no-cache', 'the backend says "Cache-Control: no-cache" and gives no validator'],
  ['private', 'the backend says "Cache-Control: private"'],
  [
    'set-cookie',
    'the backend sets a cookie with each; bypass.setCookie: Ignore in the policy stores them without',
  ],
  ['vary', 'the backend says "Vary: *"'],
  ['authorization', 'requests have Authorization, and the backend does not say "Cache-Control: public"'],
  [
    'size',
    'they are too large for limits.maxObjectSize of the policy, max_object_size_bytes of the cache, or its memory',
  ],
  ['not-kept', 'a purge came while they arrived, or there was no place for them'],
  ['status', 'their status is none that is stored'],
  ['must-understand', 'the backend says "must-understand" with a status that is not understood'],
  ['head', 'it was a HEAD, as of curl -I, and only answers to GET are stored; ask once without -I'],
  // Of queries to databases.
  ['volatile', 'all points of the window may still change, see timeSeries.volatileWindow of the policy'],
  ['retention', 'all points of the window are older than timeSeries.retention of the policy'],
  ['parameters', 'the query, or a part of its window, is missing or cannot be read'],
  ['window', 'the window ends before it begins, or has more steps than are cut'],
  ['content-type', 'the parameters are not in the address, nor in a form'],
  ['form-size', 'the form is longer than 64 KiB'],
  ['at-modifier', 'what stands behind @ depends on the window, or may still change'],
  ['query-not-understood', 'the query is read only as far as it is known here'],
  ['no-buckets', 'the query does not group by a bucket of time'],
  ['no-window', 'the query does not say from when to when'],
]);

/** Those that end with a name. */
const FAMILIES: readonly (readonly [beginning: string, meaning: string])[] = [
  ['function-', 'what this function gives depends on the whole window, or is not known here'],
  ['parameter-', 'this parameter is about the whole answer'],
];

/** A word and what it means; the word alone when that says it all. Some mean something else for errors. */
export function describeRefusal(word: string, status = 200): string {
  if (word === 'no-lifetime' && status >= 400)
    return `${word}: errors are kept only as long as freshness.statusTTLs of the policy, a negative cache or the backend says`;
  const meaning = MEANINGS.get(word) ?? FAMILIES.find(([beginning]) => word.startsWith(beginning))?.[1];
  return meaning === undefined ? word : `${word}: ${meaning}`;
}
