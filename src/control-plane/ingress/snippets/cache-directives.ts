/**
 * Derives the cache policy that `proxy_cache` needs. The policy has only the settings for stored responses.
 * The compiled snippet decides the cache key, the bypass and the lifetime for each request.
 */
import type { Block, BlockSettings } from '../../../shared/ir/snippet.js';
import type { SnippetProblem } from '../../snippets/block-compiler.js';
import { isCacheDirective } from '../../snippets/compile-cache-settings.js';
import type { CompiledSnippets, Snippets } from '../../snippets/compile-snippets.js';
import { allDirectives, type Directive } from '../../snippets/parse-directives.js';
import { perObject } from '../../../shared/util/lazy.js';
import { type CompiledServer, ServerSource } from '../../snippets/server-source.js';
import type { IngressFeatures } from '../annotations/ingress-features.js';

type Cache = NonNullable<IngressFeatures['cache']>;

/** nginx keeps an unused entry for 10 minutes by default, so it can serve one stale for that long. */
const STALE_FOR = '10m';

/**
 * Summarizes the cache directives: whether there are any, whether one has an effect, and the last one that
 * can conflict between blocks.
 */
function cacheUseOf(directives: readonly Directive[]) {
  const all = allDirectives(directives).filter(isCacheDirective);
  return {
    hasAny: all.length > 0,
    hasEffect: all.some(({ name }) => /^proxy_(cache|cache_bypass|no_cache)$/.test(name)),
    conflicting: all.findLast(({ name }) => /^proxy_(cache_use_stale|ignore_headers)$/.test(name)),
  };
}

const cacheUseOfServer = perObject(({ directives }: ServerSource) => cacheUseOf(directives));

function cacheUsesOf({ servers, location }: Snippets): readonly ReturnType<typeof cacheUseOf>[] {
  return [...servers.map(({ source }) => cacheUseOfServer(source)), cacheUseOf(location)];
}

const withoutCache = (directives: readonly Directive[]) => directives.filter((one) => !isCacheDirective(one));
const sourceWithoutCache = perObject(
  ({ directives }: ServerSource) => new ServerSource(withoutCache(directives)),
);

/**
 * Drops cache directives that have no effect, such as defaults from the ConfigMap, so that no snippet runs
 * just for them.
 */
export function withoutIdleCacheDirectives(snippets: Snippets): Snippets {
  const uses = cacheUsesOf(snippets);
  if (!uses.some(({ hasAny }) => hasAny) || uses.some(({ hasEffect }) => hasEffect)) return snippets;
  const servers = snippets.servers.map((server) => ({
    ...server,
    source: sourceWithoutCache(server.source),
  }));
  return {
    ...snippets,
    location: withoutCache(snippets.location),
    servers: servers.some(({ source }) => source.directives.length > 0) ? servers : [],
  };
}

/**
 * Returns no policy if no block caches, or if the blocks need different policies.
 *
 * @example
 * // in:  proxy_cache static; proxy_cache_use_stale updating;
 * // out: cache: { handler: 'proxycache', stale: { whileRevalidate: '10m', … }, … }
 */
export function toCachePolicy(
  snippets: Snippets,
  { program, servers }: CompiledSnippets,
): { readonly cache?: Cache; readonly problem?: SnippetProblem } {
  if (program.base?.isCacheDisabled === true) return {};
  const policies = program.servers.flatMap(({ shared }) => {
    const server = servers.find(({ key }) => key === shared);
    return [
      ...policiesOf([program.route], server?.block.inherited),
      ...(server ? policiesOfServer(server) : []),
    ];
  });
  const [cache] = policies;
  if (!cache) return {};
  const directive = cacheUsesOf(snippets).findLast(({ conflicting }) => conflicting)?.conflicting;
  if (!directive || distinct(policies).length === 1) return { cache };
  const reason =
    'all cached locations need the same proxy_cache_use_stale, and must all honor or all ignore Vary';
  return { problem: { directive, reason, removedHeaders: [], disablesCache: true } };
}

const policiesOfServer = perObject(({ block }: CompiledServer) =>
  policiesOf(nestedBlocks(block.body), block.inherited),
);

function policiesOf(blocks: readonly Block[], inherited: BlockSettings = {}): readonly Cache[] {
  return distinct(
    blocks
      .map((block) => ({ ...block, settings: { ...inherited, ...block.settings } }))
      .filter(isCaching)
      .map(({ settings }) => policyOf(settings)),
  );
}

function distinct(policies: readonly Cache[]): readonly Cache[] {
  return [...new Map(policies.map((policy) => [JSON.stringify(policy), policy])).values()];
}

function nestedBlocks({ locations }: Block): readonly Block[] {
  return locations.flatMap(({ block }) => (block ? [block, ...nestedBlocks(block)] : []));
}

function isCaching({ isProxied, settings: { cacheZone } }: Block): boolean {
  const isOff = !cacheZone || (cacheZone.name.length === 1 && cacheZone.name[0] === 'off');
  return isProxied && !isOff;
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
