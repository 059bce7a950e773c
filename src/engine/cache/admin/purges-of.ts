import type { CachePolicy } from '../../../ir/cache-policy.js';
import type { PurgeRequest } from '../../../ir/purge-request.js';
import { queryChoiceOf, withChosenQuery } from '../keys/key-query.js';
import type { Purge, PurgeTarget } from '../stores/purge.js';

interface PurgeTerms {
  readonly nowMs: number;
  /** Policies in force: each stores addresses with the query parameters that are in its key. */
  readonly policies: Iterable<CachePolicy>;
}

/** What stores are asked for, for a request without problems. */
export function purgesOf(request: PurgeRequest, { nowMs, policies }: PurgeTerms): readonly Purge[] {
  const { soft: isSoft, namespace, atMs = nowMs } = request;
  return targetsOf(request, [...policies]).map((target) => ({
    ...target,
    isSoft,
    atMs,
    ...(namespace !== undefined && { namespace }),
  }));
}

function targetsOf(
  { urls, prefixes, hosts, tags, everything }: PurgeRequest,
  policies: readonly CachePolicy[],
): readonly PurgeTarget[] {
  if (everything) return [{ by: 'everything' }];
  return [
    ...urls.flatMap((url) => storedFormsOf(url, policies)).map((value) => ({ by: 'uri', value }) as const),
    ...prefixes.flatMap(writtenFormsOf).map((value) => ({ by: 'prefix', value }) as const),
    ...hosts.map((host) => ({ by: 'host', value: host.toLowerCase() }) as const),
    ...tags.map((tag) => ({ by: 'tag', value: tag }) as const),
  ];
}

/** What an address may be stored as. */
export function storedFormsOf(url: string, policies: Iterable<CachePolicy>): readonly string[] {
  const uris = writtenFormsOf(url);
  const others = Array.from(policies, ({ keyQuery, provider }) => [
    ...uris.map((uri) => withChosenQuery(uri, queryChoiceOf(keyQuery))),
    // Stored series answer many queries.
    ...(provider === undefined ? [] : uris.map((uri) => uri.replace(/\?.*/s, ''))),
  ]);
  return [...new Set([...uris, ...others.flat()])];
}

/**
 * As `cacheUriOf` has it, without fragment and default port. People name what they see in a browser: where a load balancer ends TLS,
 * the gateway was asked by HTTP. Browsers escape what others send as it is.
 */
function writtenFormsOf(address: string): readonly string[] {
  const { host, pathname, search } = new URL(address);
  const [, asTyped = ''] = /^[^:]+:\/\/[^/?#]+(\/[^#]*)/.exec(address) ?? [];
  const paths = new Set([pathname + search, ...(asTyped === '' ? [] : [asTyped])]);
  return ['https', 'http'].flatMap((scheme) => [...paths].map((path) => `${scheme}://${host}${path}`));
}
