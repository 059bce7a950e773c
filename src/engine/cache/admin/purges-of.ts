import type { CachePolicy } from '../../../shared/ir/cache-policy.js';
import type { PurgeRequest } from '../../../shared/ir/purge-request.js';
import { defined } from '../../../shared/util/collections/collections.js';
import { uriReducerOf } from '../keys/key-query.js';
import { asHeaderText, normalAuthority, normalTarget } from '../keys/normal-uri.js';
import type { Purge, PurgeTarget } from '../stores/purge.js';

const SCHEMES = ['https', 'http'];

interface PurgeTerms {
  readonly nowMs: number;
  /** The current policies. Each stores URLs with only the query parameters that are in its key. */
  readonly policies: Iterable<CachePolicy>;
}

/** Converts a valid purge request into purges for the stores. */
export function purgesOf(request: PurgeRequest, { nowMs, policies }: PurgeTerms): readonly Purge[] {
  const { soft: isSoft, namespace, scope, pattern, atMs = nowMs } = request;
  const inScope = [...policies].filter(
    ({ purgeRequests }) => scope === undefined || purgeRequests?.scope === scope,
  );
  return targetsOf(request, inScope).map((target) => ({
    ...target,
    isSoft,
    atMs,
    ...defined({ namespace, scope, pattern }),
    ...(request.revalidatesDisk && { revalidates: true }),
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
    ...hosts.flatMap(hostTargetsOf),
    ...tags.flatMap(tagFormsOf).map((value) => ({ by: 'tag', value }) as const),
  ];
}

/** A host without a port means all of its ports. Stored URIs have no default port, so one is matched by prefix. */
function hostTargetsOf(written: string): readonly PurgeTarget[] {
  const value = normalAuthority(URL.parse(`http://${written}/`)?.host ?? written);
  if (hasPort(written) && !hasPort(value))
    return SCHEMES.map((scheme) => ({ by: 'prefix', value: `${scheme}://${value}/` }));
  return [{ by: 'host', value }];
}

function hasPort(host: string): boolean {
  return host.lastIndexOf(':') > host.lastIndexOf(']');
}

/** Tags are stored as the bytes of a header, which a backend has written in UTF-8 or in Latin-1. */
function tagFormsOf(tag: string): readonly string[] {
  return [...new Set([tag, asHeaderText(tag)])];
}

/** Returns the forms under which a URL may be stored. */
export function storedFormsOf(url: string, policies: Iterable<CachePolicy>): readonly string[] {
  const uris = writtenFormsOf(url);
  const others = Array.from(policies, (policy) => [
    ...uris.map(uriReducerOf(policy)),
    // One stored series serves many queries.
    ...(policy.provider === undefined ? [] : uris.map((uri) => uri.replace(/\?.*/s, ''))),
  ]);
  return [...new Set([...uris, ...others.flat()])];
}

/**
 * A URL as `cacheUriOf` spells it, under both schemes: where a load balancer terminates TLS, the gateway sees HTTP. The
 * spelling as written is included for entries that earlier versions put into the second tier.
 */
function writtenFormsOf(address: string): readonly string[] {
  const { host, pathname, search } = new URL(address);
  const [, asTyped = ''] = /^[^:]+:\/\/[^/?#]+(\/[^#]*)/.exec(address) ?? [];
  const targets = [pathname + search, ...(asTyped === '' ? [] : [asTyped])];
  const forms = new Set([
    ...targets.map((target) => normalAuthority(host) + normalTarget(asHeaderText(target))),
    ...targets.map((target) => host + target),
  ]);
  return SCHEMES.flatMap((scheme) => [...forms].map((form) => `${scheme}://${form}`));
}
