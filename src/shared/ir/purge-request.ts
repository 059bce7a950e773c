/** What to purge from the cache, as users specify it. An object is purged if any of the lists matches it. */
export interface PurgeRequest {
  /** Full URLs, including the query. All variants of each are purged. */
  readonly urls: readonly string[];
  /** URL prefixes. */
  readonly prefixes: readonly string[];
  /** A host with a port matches only that port. */
  readonly hosts: readonly string[];
  readonly tags: readonly string[];
  readonly everything: boolean;
  /** Marks objects as stale instead of removing them. */
  readonly soft: boolean;
  /** Purges only objects that routes of this namespace fetched. */
  readonly namespace?: string;
  /** Purges only objects that were stored under the policy with this `PurgeAccess.scope`. */
  readonly scope?: string;
  /** Purges only objects whose path and query match this regular expression. */
  readonly pattern?: string;
  /**
   * Repeats a finished purge for the objects that arrived up to this time, in ms since 1970, except in caches with Redis.
   * By default, no clock is consulted.
   */
  readonly atMs?: number;
  /** Affects only caches with a disk tier, which keeps the objects that it can revalidate. */
  readonly revalidatesDisk?: true;
}

export interface PurgeResult {
  /** The number of responses that were removed or, in a soft purge, marked as stale. */
  readonly objects: number;
}

export interface CachePurger {
  /** The request must be valid. Resolves when no matching object is served any more. */
  purge(request: PurgeRequest): Promise<PurgeResult>;
}

const MAX_TEXT = 100;

/** The problems of a request, each with its location. Empty if the request is valid. */
export function purgeProblems({ urls, prefixes, hosts, tags, everything }: PurgeRequest): readonly string[] {
  if (!everything && urls.length + prefixes.length + hosts.length + tags.length === 0)
    return ['nothing to purge: specify a URL, prefix, host or tag, or everything'];
  return [
    ...faults('url', urls, isAddress, 'is not an absolute URL such as https://shop.example.com/cart'),
    ...faults('prefix', prefixes, isAddress, 'is not a URL prefix such as https://shop.example.com/static/'),
    ...faults('host', hosts, isHost, 'is not a host such as shop.example.com, with an optional port'),
    ...faults(
      'tag',
      tags,
      (tag) => /^[^\s,]+$/.test(tag),
      'is not a valid tag: tags contain no spaces or commas',
    ),
  ];
}

const MAX_NAMED = 3;

/**
 * A summary for users and logs: `tag product-7, host a.test and 12 more, softly`. Query strings can contain
 * secrets.
 */
export function describePurge(request: PurgeRequest): string {
  const { urls, prefixes, hosts, tags, everything, soft, namespace } = request;
  const named = [
    ...urls.map((url) => `url ${url.replace(/\?.*/, '?…')}`),
    ...prefixes.map((prefix) => `prefix ${prefix.replace(/\?.*/, '?…')}`),
    ...hosts.map((host) => `host ${host}`),
    ...tags.map((tag) => `tag ${tag}`),
  ];
  const more = named.length - MAX_NAMED;
  const what = everything ? 'everything' : named.slice(0, MAX_NAMED).join(', ');
  return [
    what,
    ...(!everything && more > 0 ? [` and ${String(more)} more`] : []),
    ...(namespace === undefined ? [] : [` of namespace ${namespace}`]),
    ...(soft ? [', softly'] : []),
  ].join('');
}

function faults(
  name: string,
  values: readonly string[],
  isRight: (value: string) => boolean,
  problem: string,
): readonly string[] {
  return values
    .filter((value) => !isRight(value))
    .map((value) => `${name} ${JSON.stringify(value.slice(0, MAX_TEXT))} ${problem}`);
}

function isAddress(text: string): boolean {
  return /^https?:\/\/[^/?#]/i.test(text) && URL.canParse(text);
}

function isHost(text: string): boolean {
  const url = URL.parse(`http://${text}/`);
  return url !== null && !/[\s/?#@*]/.test(text) && url.hostname !== '';
}
