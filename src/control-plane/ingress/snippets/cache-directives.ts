/**
 * Derives the cache policy that `proxy_cache` needs. The snippet program decides for each request on the key, on bypassing
 * and on lifetimes. The policy has only the settings that apply to stored responses.
 */
import type { Block, BlockSettings, SnippetProgram } from '../../../shared/ir/snippet.js';
import type { SnippetProblem } from '../../snippets/block-compiler.js';
import { isCacheDirective } from '../../snippets/compile-cache-settings.js';
import type { Snippets } from '../../snippets/compile-snippets.js';
import { allDirectives, type Directive } from '../../snippets/parse-directives.js';
import type { IngressFeatures } from '../annotations/ingress-features.js';

type Cache = NonNullable<IngressFeatures['cache']>;

/** nginx keeps an unused entry for 10 minutes by default, so it can serve one stale for that long. */
const STALE_FOR = '10m';

/** Drops cache directives that have no effect, such as defaults from the ConfigMap, so that they cost no snippet program. */
export function withoutIdleCacheDirectives(snippets: Snippets): Snippets {
  const all = directivesIn(snippets);
  if (
    !all.some(isCacheDirective) ||
    all.some(({ name }) => /^proxy_(cache|cache_bypass|no_cache)$/.test(name))
  )
    return snippets;
  const others = (directives: readonly Directive[]) => directives.filter((one) => !isCacheDirective(one));
  const servers = snippets.servers.map((server) => ({ ...server, directives: others(server.directives) }));
  return {
    ...snippets,
    location: others(snippets.location),
    servers: servers.some(({ directives }) => directives.length > 0) ? servers : [],
  };
}

/** Returns no policy if no block caches, or if the blocks need different policies. */
export function toCachePolicy(
  snippets: Snippets,
  { servers }: SnippetProgram,
): { readonly cache?: Cache; readonly problem?: SnippetProblem } {
  const policies = servers
    .flatMap((server) => [server.route, ...nestedBlocks(server)])
    .filter(isCaching)
    .map(({ settings }) => policyOf(settings));
  const [cache] = policies;
  if (!cache) return {};
  const directive = directivesIn(snippets).findLast(({ name }) =>
    /^proxy_(cache_use_stale|ignore_headers)$/.test(name),
  );
  if (!directive || new Set(policies.map((policy) => JSON.stringify(policy))).size === 1) return { cache };
  const reason =
    'all cached locations need the same proxy_cache_use_stale, and must all honor or all ignore Vary';
  return { problem: { directive, reason, removedHeaders: [], disablesCache: true } };
}

function directivesIn({ servers, location }: Snippets): readonly Directive[] {
  return allDirectives([...servers.flatMap(({ directives }) => directives), ...location]);
}

function nestedBlocks({ locations }: Block): readonly Block[] {
  return locations.flatMap(({ block }) => (block ? [block, ...nestedBlocks(block)] : []));
}

function isCaching({ isProxied, settings: { cacheZone, isCacheDisabled } }: Block): boolean {
  const isOff = !cacheZone || (cacheZone.name.length === 1 && cacheZone.name[0] === 'off');
  return isProxied && !isOff && isCacheDisabled !== true;
}

function policyOf({ cacheUseStale: conditions = [], ignoredHeaders = [] }: BlockSettings): Cache {
  const ifErrorCodes = conditions
    .flatMap((word) => (word.startsWith('http_') ? [Number(word.slice(5))] : []))
    .sort((a, b) => a - b);
  const serveOnOriginDown = conditions.includes('error') || conditions.includes('timeout');
  return {
    handler: 'proxycache',
    ...(ignoredHeaders.includes('vary') && { key: { vary: 'Ignore' } }),
    stale: {
      serveOnOriginDown,
      ...(conditions.includes('updating') && { whileRevalidate: STALE_FOR }),
      ...((serveOnOriginDown || ifErrorCodes.length > 0) && { ifError: STALE_FOR, ifErrorCodes }),
    },
    bypass: { requestCacheControl: 'Ignore' },
  };
}
