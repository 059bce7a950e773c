import { Histogram, type Registry } from 'prom-client';

import { splitRouteKey } from '../formats/object-keys.js';
import { GRPC_CODES } from '../formats/http/grpc-status.js';
import { CAUSE_IDS } from '../causes/causes.js';
import { sum } from '../util/collections/collections.js';
import {
  CACHE_STATUSES,
  DURATION_BUCKETS,
  type ListenerCounts,
  type TrafficCounters,
  type WorkerField,
} from './traffic-counters.js';
import { METRICS, type MetricDescription } from './metrics-catalog.js';
import { metricOptions } from './metrics.js';
import { registerAtScrape, type Series } from './scraped-metric.js';

export type CountedKind = 'listeners' | 'routes' | 'backends';

/** The source of the numbers: the block of every worker, including dead ones, and the owner of each row. */
export interface TrafficSource {
  blocks(): readonly TrafficCounters[];
  /** Key of the listener, route or backend → row. */
  rows(of: CountedKind): ReadonlyMap<string, number>;
}

/** Publishes the workers' counters; they are read when metrics are scraped and never copied before. */
export function registerTraffic(registry: Registry, source: TrafficSource): void {
  // A route or backend without requests needs no series.
  const rows = (of: CountedKind): [string, number][] => {
    const blocks = source.blocks();
    return [...source.rows(of)].filter(
      ([, row]) => of === 'listeners' || blocks.some((block) => block.hasResponded(row)),
    );
  };
  const counts = (of: CountedKind): [string, ListenerCounts[]][] =>
    rows(of).map(([name, row]) => [name, source.blocks().map((block) => block.readListener(row))]);
  // What follows a `~` stands for the settings of a backend: with others it is the same one.
  const backends = (): [string, ListenerCounts[]][] =>
    [...Map.groupBy(counts('backends'), ([name]) => name.split('~')[0] ?? '')].map(([name, all]) => [
      name,
      all.flatMap(([, blocks]) => blocks),
    ]);
  const listeners = (): [string, ListenerCounts[]][] => counts('listeners');
  const perListener = (description: MetricDescription, read: (counts: ListenerCounts) => number): void => {
    registerAtScrape(registry, description, () =>
      listeners().map(([listener, counts]) => ({ labels: { listener }, value: sum(counts.map(read)) })),
    );
  };

  registerAtScrape(registry, METRICS.frontendRequests, () => listeners().flatMap(responseSeries(byListener)));
  perListener(METRICS.frontendWrittenBytes, ({ bytesSent }) => bytesSent);
  perListener(METRICS.frontendReadBytes, ({ bytesReceived }) => bytesReceived);
  perListener(METRICS.acceptedConnections, ({ connectionsAccepted }) => connectionsAccepted);
  perListener(METRICS.activeConnections, ({ connectionsActive }) => connectionsActive);
  perListener(METRICS.refusedConnections, ({ connectionsRefused }) => connectionsRefused);
  perListener(METRICS.failedHandshakes, ({ handshakesFailed }) => handshakesFailed);

  registerWorkers(registry, source);
  registerSeriesChecks(registry, source);
  registerOutcomes(registry, source);
  registerDurations(registry, METRICS.frontendDuration, { labels: byListener, counts: listeners });

  registerAtScrape(registry, METRICS.routeRequests, () =>
    counts('routes').flatMap(responseSeries(byRoute)).filter(isCounted),
  );
  registerDurations(registry, METRICS.routeDuration, {
    labels: byRoute,
    counts: () => counts('routes'),
  });
  registerAtScrape(registry, METRICS.cacheRequests, () =>
    rows('routes')
      .flatMap(([name, row]) => cacheSeries(name, row, source))
      .filter(isCounted),
  );
  registerAtScrape(registry, METRICS.routeGrpcCalls, () =>
    rows('routes').flatMap(([name, row]) => grpcSeries(name, row, source)),
  );
  registerAtScrape(registry, METRICS.backendRequests, () =>
    backends().flatMap(responseSeries(byBackend)).filter(isCounted),
  );
  registerDurations(registry, METRICS.backendDuration, {
    labels: byBackend,
    counts: backends,
  });
}

function registerOutcomes(registry: Registry, source: TrafficSource): void {
  registerAtScrape(registry, METRICS.failures, () =>
    CAUSE_IDS.map((cause) => ({
      labels: { cause },
      value: sum(source.blocks().map((block) => block.readCause(cause))),
    })).filter(isCounted),
  );
  registerAtScrape(registry, METRICS.cacheServedBytes, () =>
    CACHE_STATUSES.map((status) => ({
      labels: { cache_status: status },
      value: sum(source.blocks().map((block) => block.readCacheBytes(status))),
    })),
  );
}

function registerWorkers(registry: Registry, source: TrafficSource): void {
  const sumOf = (field: WorkerField): number => sum(source.blocks().map((block) => block.read(field)));
  const plain = (description: MetricDescription, field: WorkerField): void => {
    registerAtScrape(registry, description, () => [{ labels: {}, value: sumOf(field) }]);
  };
  /** `fields` has the counter for each value of the label. */
  const labelled = (
    description: MetricDescription,
    label: string,
    fields: Record<string, WorkerField>,
  ): void => {
    registerAtScrape(registry, description, () =>
      Object.entries(fields).map(([value, field]) => ({ labels: { [label]: value }, value: sumOf(field) })),
    );
  };
  labelled(METRICS.upstreamConnections, 'result', {
    opened: 'upstreamConnectionsOpened',
    failed: 'upstreamConnectionsFailed',
    poisoned: 'upstreamConnectionsPoisoned',
  });
  plain(METRICS.activeTunnels, 'tunnelsActive');
  plain(METRICS.upstreamActive, 'upstreamConnectionsActive');
  plain(METRICS.upstreamRetries, 'upstreamRetries');
  labelled(METRICS.mirrorRequests, 'result', { sent: 'mirrorsSent', dropped: 'mirrorsDropped' });
  labelled(METRICS.descriptorClosures, 'connection', { idle: 'connectionsEvicted', new: 'connectionsShed' });
  registerAtScrape(registry, METRICS.proxyRequests, () =>
    CACHE_STATUSES.map((status) => ({
      labels: { cache_status: status },
      value: sum(source.blocks().map((block) => block.readCacheResult(status))),
    })),
  );
  labelled(METRICS.proxyPoints, 'cache_status', { hit: 'stepsStored', kmiss: 'stepsFetched' });
  plain(METRICS.queriesRejected, 'queriesRejected');
  plain(METRICS.requestsShed, 'requestsShed');
  plain(METRICS.workerHeapUsed, 'heapUsedBytes');
  registerAtScrape(registry, METRICS.workerDelay, () => [
    { labels: {}, value: Math.max(0, ...source.blocks().map(takeDelay)) },
  ]);
  plain(METRICS.workerHeap, 'heapBytes');
}

function takeDelay(block: TrafficCounters): number {
  const seconds = block.read('delaySeconds');
  block.set('delaySeconds', 0);
  return seconds;
}

function isCounted({ value }: Series): boolean {
  return value > 0;
}

type Labels = Readonly<Record<string, string>>;

const byListener = (listener: string): Labels => ({ listener });
const byBackend = (backend: string): Labels => ({ backend });

/** `HTTPRoute/shop/cart@Gateway/infra/edge`: a route is counted for each Gateway that serves it. */
function byRoute(name: string): Labels {
  const { route, gateway } = splitRouteKey(name);
  return { route, gateway: gateway.slice('Gateway/'.length) };
}

function cacheSeries(name: string, row: number, source: TrafficSource): Series[] {
  return CACHE_STATUSES.map((status) => ({
    labels: { ...byRoute(name), cache_status: status },
    value: sum(source.blocks().map((block) => block.readRouteCacheResult(row, status))),
  }));
}

function grpcSeries(name: string, row: number, source: TrafficSource): Series[] {
  const blocks = source.blocks();
  return GRPC_CODES.flatMap((status, code) => {
    const value = sum(blocks.map((block) => block.readGrpcStatus(row, code)));
    return value > 0 ? [{ labels: { ...byRoute(name), grpc_status: status }, value }] : [];
  });
}

function responseSeries(labels: (name: string) => Labels): (counted: [string, ListenerCounts[]]) => Series[] {
  return ([name, counts]) =>
    [1, 2, 3, 4, 5].map((statusClass) => ({
      labels: { ...labels(name), http_status: `${String(statusClass)}xx` },
      value: sum(counts.map(({ responses }) => responses[statusClass - 1] ?? 0)),
    }));
}

/** A histogram whose buckets were filled elsewhere. */
class CountedHistogram extends Histogram {
  readonly #description: MetricDescription;
  readonly #series: () => readonly NamedSeries[];

  constructor(registry: Registry, description: MetricDescription, series: () => readonly NamedSeries[]) {
    super(metricOptions(description, registry));
    this.#description = description;
    this.#series = series;
  }

  /** The registry calls this method, but prom-client's type declaration omits it. */
  getForPromString(): Promise<object> {
    const { name, help, type } = this.#description;
    return Promise.resolve({ name, help, type, values: this.#series(), aggregator: 'sum' });
  }
}

interface NamedSeries extends Series {
  readonly metricName: string;
}

interface CountedBy {
  readonly labels: (name: string) => Labels;
  readonly counts: () => readonly [string, ListenerCounts[]][];
}

function registerDurations(
  registry: Registry,
  description: MetricDescription,
  { labels, counts }: CountedBy,
): void {
  new CountedHistogram(registry, description, () =>
    counts().flatMap(([counted, blocks]) => durationSeries(description.name, labels(counted), blocks)),
  );
}

function durationSeries(name: string, labels: Labels, counts: readonly ListenerCounts[]): NamedSeries[] {
  const bounds = [...DURATION_BUCKETS.map(String), '+Inf'];
  let cumulative = 0;
  const buckets = bounds.map((le, index) => {
    cumulative += sum(counts.map(({ durationBuckets }) => durationBuckets[index] ?? 0));
    return { metricName: `${name}_bucket`, labels: { ...labels, le }, value: cumulative };
  });
  return [
    ...buckets,
    { metricName: `${name}_sum`, labels, value: sum(counts.map((c) => c.durationSum)) },
    { metricName: `${name}_count`, labels, value: cumulative },
  ];
}

const SERIES_CHECK_LABELS = [
  ['recentSame', 'recent', 'same'],
  ['recentDifferent', 'recent', 'different'],
  ['sampleSame', 'sample', 'same'],
  ['sampleDifferent', 'sample', 'different'],
  ['sampleFailed', 'sample', 'failed'],
] as const;

function registerSeriesChecks(registry: Registry, source: TrafficSource): void {
  registerAtScrape(registry, METRICS.seriesChecks, () =>
    SERIES_CHECK_LABELS.map(([field, kind, result]) => ({
      labels: { kind, result },
      value: sum(source.blocks().map((block) => block.read(field))),
    })),
  );
}
