import type { TierState } from '../../engine/cache/tiers/tier-state.js';
import type { CacheOverview, MissCount, StoredAddress } from '../../shared/ir/cache-survey.js';
import {
  type CacheReport,
  sumBy,
  sumMisses,
  sumRouteHits,
  type TierReport,
} from '../management/api/cache.js';
import { refusalMeaning } from '../../control-plane/status/storing-refusals.js';
import { routeId } from './object-ids.js';

/** For the `fwd` values of `Cache-Status` (RFC 9211 §2.2), which say why the cache had no response to serve. */
const FORWARD_REASONS = new Map([
  [
    'uri-miss',
    'The URL was not in the cache yet, or was evicted. If this stays high, leave needless query parameters out of the cache key, or enlarge the cache.',
  ],
  ['vary-miss', 'The URL was cached for other request headers. Have the backend list fewer headers in Vary.'],
  ['stale', 'The cached response had expired. A longer lifetime or stale-while-revalidate avoids the wait.'],
  ['partial', 'Only a part of the range was cached. The rest was fetched.'],
  ['method', 'The method is not cacheable. Only GET and HEAD are served from the cache.'],
  ['request', 'The request’s Cache-Control demanded a response from the backend.'],
  ['bypass', 'A bypass rule of the policy matched the request.'],
  [
    'error-response',
    'The backend sent an error without a lifetime. Set freshness.statusTTLs in the policy to cache errors.',
  ],
]);

export function cacheReport(
  survey: CacheOverview,
  misses: readonly MissCount[],
  tiers: readonly TierState[],
): CacheReport {
  return {
    ...survey,
    largest: joinSeries(survey.largest).sort((a, b) => b.bytes - a.bytes),
    hottest: joinSeries(survey.hottest),
    routes: sumRouteHits(survey.routes.map((hits) => ({ ...hits, route: routeId(hits.route) }))),
    tiers: tiers.map(tierReport),
    misses: sumMisses(misses).map((miss) => ({ ...miss, remedy: remedyFor(miss.reason) })),
  };
}

/** A series is stored in several blocks, which would be identical rows. One request reads them all. */
function joinSeries(objects: readonly StoredAddress[]): StoredAddress[] {
  const keyOf = (object: StoredAddress): string =>
    JSON.stringify(
      object.query === undefined ? objects.indexOf(object) : [object.namespace, object.address, object.query],
    );
  return sumBy(objects, keyOf, (a, b) => ({
    ...a,
    bytes: a.bytes + b.bytes,
    hits: Math.max(a.hits, b.hits),
  }));
}

export function tierReport({ cache, provider, usage, operations, problem }: TierState): TierReport {
  const count = (wanted: string): number =>
    operations.reduce((sum, { status, objects }) => (status === wanted ? sum + objects : sum), 0);
  return {
    cache,
    provider,
    ...usage,
    ...(provider !== 'memory' && { hits: count('hit'), errors: count('error') }),
    problem,
  };
}

function remedyFor(reason: string): string {
  const meaning = refusalMeaning(reason);
  if (meaning !== undefined) return `${meaning.charAt(0).toUpperCase()}${meaning.slice(1)}.`;
  return FORWARD_REASONS.get(reason) ?? 'See the detail parameter of Cache-Status in the caching guide.';
}
