import { routeObjectOf } from '../formats/object-keys.js';
import type { Outcome, ResponseCounts } from './response-counters.js';
import type { TrafficSource } from './traffic-metrics.js';

/** What the clients of a route got for one of its backends, since the process started. */
export interface RouteResponses extends Readonly<ResponseCounts>, Readonly<Record<Outcome, number>> {
  /** The object that a user wrote, such as `Ingress/shop/cart`, or `other` for all pairs beyond the limit. */
  readonly route: string;
  /** Such as `Service/shop/cart/80`. It is `''` for requests that ended before a backend was chosen. */
  readonly backend: string;
  readonly requests: number;
  readonly serverErrors: number;
}

/** The name of a row. All hosts of an Ingress share it, and so do all Gateways of a route. */
export function routeBackendName(routeKey: string, backend: string): string {
  const { kind, namespace, name } = routeObjectOf(routeKey);
  return [[kind, namespace, name].join('/'), backend].join(' ');
}

/**
 * Yields the pairs that have had a request, summed over the workers.
 * @param zerosOf the statuses that a pair reports even before they occur.
 */
export function* routeResponses(
  source: TrafficSource,
  zerosOf: (pair: string) => readonly string[] = () => [],
): Generator<RouteResponses> {
  for (const [name, row] of source.rows('routeBackends')) {
    const blocks = source.blocks().filter(({ responses }) => responses.hasResponded(row));
    const zeros = zerosOf(name);
    if (blocks.length === 0 && zeros.length === 0) continue;
    const statuses = new Map(zeros.map((status) => [status, 0]));
    const counts: ResponseCounts = {
      statuses,
      durationSum: 0,
      durationBuckets: [],
      sentBytes: 0,
      cacheRequests: 0,
      cacheHits: 0,
    };
    for (const { responses } of blocks) responses.addTo(counts, row);
    const total = (outcome: Outcome): number =>
      blocks.reduce((sum, { responses }) => sum + responses.readOutcome(row, outcome), 0);
    let requests = 0;
    let serverErrors = 0;
    for (const [status, count] of counts.statuses) {
      requests += count;
      if (status >= '5') serverErrors += count;
    }
    const [route = '', backend = ''] = name.split(' ');
    yield {
      route,
      backend,
      requests,
      serverErrors,
      responded: total('responded'),
      unanswered: total('unanswered'),
      ownErrors: total('ownErrors'),
      ...counts,
    };
  }
}
