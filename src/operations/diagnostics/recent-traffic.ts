import type { RouteResponses } from '../../shared/telemetry/route-responses.js';
import type { Clock } from '../../shared/util/async/clock.js';
import { sum } from '../../shared/util/collections/collections.js';
import { combinePairs, type ReplicaTop, type TopPair } from '../management/api/top.js';
import { PairWindow } from './pair-window.js';

/** The traffic of the last five minutes, for `top`. */
export class RecentTraffic extends PairWindow<TopPair> {
  readonly #replica: string;

  constructor(replica: string, read: () => Iterable<RouteResponses>, clock: Clock) {
    super(
      {
        read: () => Array.from(read(), topPairOf),
        subtract: (now, before) => combinePairs(now, before, (a, b) => a - b),
        windowMs: 5 * 60_000,
        stepMs: 60_000,
      },
      clock,
    );
    this.#replica = replica;
  }

  report(): ReplicaTop {
    const pairs = this.current().filter(({ requests }) => requests > 0);
    return { replica: this.#replica, seconds: Math.max(this.periodMs, 1) / 1000, pairs };
  }
}

function topPairOf(pair: RouteResponses): TopPair {
  const { route, backend, requests, serverErrors, cacheRequests, cacheHits, sentBytes, durationBuckets } =
    pair;
  const clientErrors = sum(
    Array.from(pair.statuses, ([status, count]) => (status.startsWith('4') ? count : 0)),
  );
  return {
    route,
    backend,
    requests,
    clientErrors,
    serverErrors,
    cacheRequests,
    cacheHits,
    sentBytes,
    durationBuckets,
  };
}
