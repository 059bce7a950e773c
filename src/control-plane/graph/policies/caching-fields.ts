import type { TricksterCachePolicy } from '../../apis/policy/trickster-cache-policy.js';
import { parseDuration } from '../../../shared/util/text/duration.js';
import { parseIpRange } from '../../../shared/formats/network/ip-range.js';
import { parseSize } from '../../../shared/util/text/size.js';
import type { CacheSettings, KeyQuery } from './cache-settings.js';
import { duration, field, headerNames, type SettingField, sortedOnce } from './setting-field.js';

type Spec = TricksterCachePolicy['spec'];
type Query = NonNullable<NonNullable<Spec['key']>['query']>;
type Bypass = NonNullable<Spec['bypass']>;

const SHARING = { Private: 'private', PerUser: 'per-user', Shared: 'shared' } as const;

/** The fields of a policy that apply only where responses are cached. */
export const CACHING_FIELDS: readonly SettingField[] = [
  field(
    'cacheName',
    ({ cacheName }) => cacheName,
    (cacheName) => ({ cacheName }),
  ),
  field(
    'negativeCacheName',
    (spec) => spec.negativeCacheName,
    (negativeCacheName) => ({ negativeCacheName }),
  ),

  field(
    'key.query',
    ({ key }) => key?.query,
    (query) => ({ keyQuery: keyQueryOf(query) }),
  ),
  field(
    'key.headers',
    ({ key }) => key?.headers,
    headerNames((keyHeaders) => ({ keyHeaders })),
  ),
  field(
    'key.cookies',
    ({ key }) => key?.cookies,
    (cookies) => ({ keyCookies: sortedOnce(cookies) }),
  ),
  field(
    'key.authenticated',
    ({ key }) => key?.authenticated,
    (sharing) => ({ keyAuthenticated: SHARING[sharing] }),
  ),
  field(
    'key.vary',
    ({ key }) => key?.vary,
    (vary) => ({ vary: vary === 'Ignore' ? 'ignore' : 'honor' }),
  ),
  field(
    'cacheKeyParams',
    ({ cacheKeyParams }) => cacheKeyParams,
    (names) => ({
      keyQuery: keyQueryOf(names.includes('*') ? {} : { mode: 'Include', names }),
    }),
  ),
  field(
    'cacheKeyHeaders',
    ({ cacheKeyHeaders }) => cacheKeyHeaders,
    headerNames((keyHeaders) => ({ keyHeaders })),
  ),

  field(
    'strip.query',
    ({ strip }) => strip?.query,
    (names) => ({ stripQuery: sortedOnce(names) }),
  ),
  field(
    'strip.cookies',
    ({ strip }) => strip?.cookies,
    (names) => ({ stripCookies: sortedOnce(names) }),
  ),

  field(
    'freshness.maxTTL',
    ({ freshness }) => freshness?.maxTTL,
    duration((maxTtlMs) => ({ maxTtlMs })),
  ),
  field(
    'maxTTL',
    ({ maxTTL }) => maxTTL,
    duration((maxTtlMs) => ({ maxTtlMs })),
  ),
  field(
    'freshness.minTTL',
    ({ freshness }) => freshness?.minTTL,
    duration((minTtlMs) => ({ minTtlMs })),
  ),
  field(
    'freshness.defaultTTL',
    ({ freshness }) => freshness?.defaultTTL,
    duration((defaultTtlMs) => ({ defaultTtlMs })),
  ),
  field(
    'freshness.overrideTTL',
    ({ freshness }) => freshness?.overrideTTL,
    duration((overrideTtlMs) => ({ overrideTtlMs })),
  ),
  field('freshness.statusTTLs', ({ freshness }) => freshness?.statusTTLs, statusTtlsOf),
  field(
    'freshness.heuristicPercent',
    ({ freshness }) => freshness?.heuristicPercent,
    (heuristicPercent) => ({
      heuristicPercent,
    }),
  ),
  field(
    'freshness.heuristicMax',
    ({ freshness }) => freshness?.heuristicMax,
    duration((heuristicMaxMs) => ({ heuristicMaxMs })),
  ),

  field(
    'stale.whileRevalidate',
    ({ stale }) => stale?.whileRevalidate,
    duration((staleWhileRevalidateMs) => ({ staleWhileRevalidateMs })),
  ),
  field(
    'stale.ifError',
    ({ stale }) => stale?.ifError,
    duration((staleIfErrorMs) => ({ staleIfErrorMs })),
  ),
  field(
    'stale.ifErrorCodes',
    ({ stale }) => stale?.ifErrorCodes,
    (codes) => ({
      staleIfErrorCodes: [...new Set(codes)].sort((a, b) => a - b),
    }),
  ),
  field(
    'stale.serveOnOriginDown',
    ({ stale }) => stale?.serveOnOriginDown,
    (serveOnOriginDown) => ({
      serveOnOriginDown,
    }),
  ),

  field('bypass.requestCacheControl', reloadingOf, reloadsFrom),
  field(
    'bypass.cookies',
    ({ bypass }) => bypass?.cookies,
    (cookies) => ({ bypassCookies: sortedOnce(cookies) }),
  ),
  field(
    'bypass.exceptCookies',
    ({ bypass }) => bypass?.exceptCookies,
    (names) => ({ bypassExceptCookies: sortedOnce(names) }),
  ),
  field(
    'bypass.headers',
    ({ bypass }) => bypass?.headers,
    headerNames((bypassHeaders) => ({ bypassHeaders })),
  ),
  field(
    'bypass.requestCookies',
    ({ bypass }) => bypass?.requestCookies,
    (requestCookies) => ({ cookiesRequirePublic: requestCookies === 'RequirePublic' }),
  ),
  field(
    'bypass.setCookie',
    ({ bypass }) => bypass?.setCookie,
    (setCookie) => ({ storesWithoutCookies: setCookie === 'Ignore' }),
  ),

  field(
    'collapse.mode',
    ({ collapse }) => collapse?.mode,
    (collapsedForwarding) => ({ collapsedForwarding }),
  ),
  field(
    'collapsedForwarding',
    (spec) => spec.collapsedForwarding,
    (collapsedForwarding) => ({ collapsedForwarding }),
  ),
  field(
    'collapse.waitTimeout',
    ({ collapse }) => collapse?.waitTimeout,
    duration((collapseWaitMs) => ({ collapseWaitMs })),
  ),
  field(
    'collapse.hitForMissTTL',
    ({ collapse }) => collapse?.hitForMissTTL,
    duration((hitForMissMs) => ({ hitForMissMs })),
  ),

  field(
    'limits.maxObjectSize',
    ({ limits }) => limits?.maxObjectSize,
    (text) => {
      const maxObjectBytes = parseSize(text);
      return maxObjectBytes === undefined ? `"${text}" is not a size such as "8Mi"` : { maxObjectBytes };
    },
  ),
  field(
    'invalidation.tagHeaders',
    ({ invalidation }) => invalidation?.tagHeaders,
    headerNames((tagHeaders) => ({ tagHeaders })),
  ),
  field(
    'invalidation.onRollout',
    ({ invalidation }) => invalidation?.onRollout,
    (followsRollouts) => ({ followsRollouts }),
  ),
  field(
    'invalidation.purgeRequests',
    ({ invalidation }) => invalidation?.purgeRequests,
    ({ allowFrom = [], tokenSHA256 = [] }) => {
      const bad = allowFrom.find((range) => parseIpRange(range) === undefined);
      if (bad !== undefined) return `"${bad}" in allowFrom is not an IP address or CIDR`;
      return {
        purgeRequests: { scope: '', allowFrom: sortedOnce(allowFrom), tokenDigests: sortedOnce(tokenSHA256) },
      };
    },
  ),

  field(
    'resultHeader',
    ({ resultHeader }) => resultHeader,
    (resultHeader) => ({
      resultHeader: resultHeader === 'Hide' ? 'hide' : 'expose',
    }),
  ),
  field(
    'explain',
    ({ explain }) => explain,
    (explain) => ({ explain }),
  ),
];

function keyQueryOf({ mode = 'All', names = [], sort: isSorted = false }: Query): KeyQuery {
  const isIncluding = mode === 'Include' || mode === 'None';
  return { mode: isIncluding ? 'include' : 'exclude', names: sortedOnce(names), isSorted };
}

function statusTtlsOf(map: Readonly<Record<string, string>>): CacheSettings | string {
  const statusTtls: Record<string, number> = {};
  for (const [status, text] of Object.entries(map)) {
    const ms = parseDuration(text);
    if (!/^[2-5]\d\d$/.test(status)) return `"${status}" is not a status code from 200 to 599`;
    if (ms === undefined) return `"${text}" is not a duration with a unit`;
    statusTtls[status] = ms;
  }
  return { statusTtls };
}

/** The list belongs to the choice. */
function reloadingOf({ bypass }: Spec): Bypass | undefined {
  return bypass?.requestCacheControl === undefined && bypass?.allowFrom === undefined ? undefined : bypass;
}

function reloadsFrom({ requestCacheControl = 'Honor', allowFrom = [] }: Bypass): CacheSettings | string {
  const bad = allowFrom.find((range) => parseIpRange(range) === undefined);
  if (bad !== undefined) return `"${bad}" in spec.bypass.allowFrom is not an IP address or CIDR`;
  return { reloadsFrom: requestCacheControl === 'Honor' ? 'all' : sortedOnce(allowFrom) };
}
