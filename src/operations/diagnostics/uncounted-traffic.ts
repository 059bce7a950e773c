import { MAX_ROUTE_BACKENDS } from '../../shared/telemetry/response-counters.js';
import { MAX_BACKENDS, MAX_LISTENERS, MAX_ROUTES } from '../../shared/telemetry/traffic-counters.js';
import type { CountedKind, TrafficSource } from '../../shared/telemetry/traffic-metrics.js';
import type { Problem } from '../management/api/overview.js';

const LIMITS: readonly (readonly [CountedKind, number, string])[] = [
  ['listeners', MAX_LISTENERS, 'listeners'],
  ['routes', MAX_ROUTES, 'routes'],
  ['backends', MAX_BACKENDS, 'backends'],
  ['routeBackends', MAX_ROUTE_BACKENDS, 'pairs of a route and a backend'],
];

/** Reports each limit of the metrics that the configuration exceeds. */
export function uncountedProblems(source: TrafficSource): readonly Problem[] {
  return LIMITS.flatMap(([kind, limit, noun]) => {
    const { size } = source.uncounted(kind);
    if (size === 0) return [];
    const [all, most] = [limit + size, limit].map((count) => count.toLocaleString('en-US'));
    return {
      severity: 'warning',
      subject: 'Metrics',
      cause: `There are ${all} ${noun}, but only ${most} have metrics of their own. The rest is counted as "other".`,
      fix: 'Delete unused routes, or divide them among several installations.',
    };
  });
}
