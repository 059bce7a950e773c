import { parseObjectKey, splitRouteKey } from '../../../shared/formats/object-keys.js';
import type { RouteHits } from '../../../shared/ir/cache-survey.js';
import { CACHE_HITS, CACHE_STATUSES } from '../../../shared/telemetry/traffic-counters.js';
import type { TrafficSource } from '../../../shared/telemetry/traffic-metrics.js';

/**
 * Returns the cache results of each caching route since the process started, summed over its Gateways, busiest first.
 */
export function routeHitsOf(source: TrafficSource, namespace?: string): readonly RouteHits[] {
  const routes = new Map<string, { requests: number; hits: number; revalidations: number }>();
  for (const [name, row] of source.rows('routes')) {
    const { route } = splitRouteKey(name);
    if (namespace !== undefined && parseObjectKey(route).namespace !== namespace) continue;
    const sum = routes.get(route) ?? { requests: 0, hits: 0, revalidations: 0 };
    routes.set(route, sum);
    for (const status of CACHE_STATUSES) {
      const count = source.blocks().reduce((all, block) => all + block.readRouteCacheResult(row, status), 0);
      sum.requests += count;
      if (CACHE_HITS.includes(status)) sum.hits += count;
      if (status === 'rhit') sum.revalidations += count;
    }
  }
  return [...routes]
    .map(([route, sum]) => ({ route, ...sum }))
    .filter(({ requests }) => requests > 0)
    .sort((a, b) => b.requests - a.requests);
}
