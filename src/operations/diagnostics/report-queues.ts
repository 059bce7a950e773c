import type { Registry } from 'prom-client';

import type { QueueState } from '../../shared/ir/backend-queue.js';
import { METRICS, type MetricDescription } from '../../shared/telemetry/metrics-catalog.js';
import { registerAtScrape } from '../../shared/telemetry/scraped-metric.js';

/** Publishes the concurrency limits of backends, and their queues. */
export function registerQueues(registry: Registry, states: () => readonly QueueState[]): void {
  const perBackend = (metric: MetricDescription, read: (state: QueueState) => number | undefined): void => {
    registerAtScrape(registry, metric, () =>
      states().flatMap((state) => {
        const value = read(state);
        return value === undefined ? [] : { labels: { backend: state.backend }, value };
      }),
    );
  };
  perBackend(METRICS.backendConcurrencyLimit, ({ limit }) => limit);
  perBackend(METRICS.backendActiveRequests, ({ active }) => active);
  perBackend(METRICS.backendQueueLength, ({ waiting }) => waiting);
  perBackend(METRICS.backendQueueWait, ({ waitedSeconds }) => waitedSeconds);
  registerAtScrape(registry, METRICS.backendQueueRequests, () =>
    states().flatMap(({ backend, results }) =>
      Object.entries(results).map(([result, value]) => ({ labels: { backend, result }, value })),
    ),
  );
}
