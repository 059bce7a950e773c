/** Request counts, either since the process started or within one sample. */
export interface TrafficCounts {
  readonly requests: number;
  readonly clientErrors: number;
  readonly serverErrors: number;
  /** Seconds. */
  readonly durationSum: number;
  /** Requests to rules with caching enabled, and the hits among them. */
  readonly cacheRequests: number;
  readonly cacheHits: number;
  /** The hits that reached the backend for a revalidation. */
  readonly cacheRevalidations: number;
}

export const NO_TRAFFIC: TrafficCounts = {
  requests: 0,
  clientErrors: 0,
  serverErrors: 0,
  durationSum: 0,
  cacheRequests: 0,
  cacheHits: 0,
  cacheRevalidations: 0,
};

export interface TrafficTotals extends TrafficCounts {
  /** Requests that reached no backend because of the cache, and body bytes that no backend had to send. */
  readonly savedRequests: number;
  readonly savedBytes: number;
  readonly sentBytes: number;
  /** The steps of range queries that came from the cache, and from a backend. */
  readonly cachedPoints: number;
  readonly fetchedPoints: number;
  /** One for each of `DURATION_BUCKETS`, and one for slower requests. Not cumulative. */
  readonly durationBuckets: readonly number[];
}

/** The traffic of the {@link SAMPLE_MS} that end at `atMs`. */
export interface TrafficSample extends TrafficTotals {
  /** A multiple of {@link SAMPLE_MS}, so that the samples of replicas line up. */
  readonly atMs: number;
}

export const SAMPLE_MS = 2_000;
export const HISTORY_MS = 15 * 60_000;

/** The JSON of `/trickster/traffic`: counts since the process started, for routes and backends that had requests. */
export interface TrafficReport {
  readonly atMs: number;
  /** Names the processes that are counted. Only reports with the same value can be subtracted. */
  readonly series?: string;
  readonly routes: readonly NamedTraffic[];
  readonly backends: readonly NamedTraffic[];
  readonly queues: readonly QueueView[];
  /** The ids of the routes beyond the limit of counted routes. Their requests are summed in the entry `other`. */
  readonly uncountedRoutes?: readonly string[];
  /** The same for backends. */
  readonly uncountedBackends?: readonly string[];
}

/** A backend with a concurrency limit or a queue. */
export interface QueueView {
  readonly id: string;
  /** Absent: unlimited. */
  readonly limit?: number;
  readonly active: number;
  readonly waiting: number;
  /** Requests that found the queue full or timed out in it, since the queue was configured. */
  readonly rejected: number;
}

/** Each replica has its own limit, so the limits add up too. */
export function sumQueues(queues: readonly QueueView[]): readonly QueueView[] {
  const sums = new Map<string, QueueView>();
  for (const queue of queues) {
    const { limit = 0, active = 0, waiting = 0, rejected = 0 } = sums.get(queue.id) ?? {};
    sums.set(queue.id, {
      id: queue.id,
      ...(queue.limit !== undefined && { limit: queue.limit + limit }),
      active: queue.active + active,
      waiting: queue.waiting + waiting,
      rejected: queue.rejected + rejected,
    });
  }
  return [...sums.values()];
}

export interface NamedTraffic extends TrafficCounts {
  readonly id: string;
}

type Operation = (a: number, b: number) => number;

export const plus: Operation = (a, b) => a + b;
/** A counter restarts at zero when its listener or replica is replaced; that must not show as negative traffic. */
export const minus: Operation = (a, b) => Math.max(0, a - b);

export function combineCounts(a: TrafficCounts, b: TrafficCounts, operation: Operation): TrafficCounts {
  return {
    requests: operation(a.requests, b.requests),
    clientErrors: operation(a.clientErrors, b.clientErrors),
    serverErrors: operation(a.serverErrors, b.serverErrors),
    durationSum: operation(a.durationSum, b.durationSum),
    cacheRequests: operation(a.cacheRequests, b.cacheRequests),
    cacheHits: operation(a.cacheHits, b.cacheHits),
    cacheRevalidations: operation(a.cacheRevalidations, b.cacheRevalidations),
  };
}

export function combineTotals(a: TrafficTotals, b: TrafficTotals, operation: Operation): TrafficTotals {
  return {
    ...combineCounts(a, b, operation),
    savedRequests: operation(a.savedRequests, b.savedRequests),
    savedBytes: operation(a.savedBytes, b.savedBytes),
    sentBytes: operation(a.sentBytes, b.sentBytes),
    cachedPoints: operation(a.cachedPoints, b.cachedPoints),
    fetchedPoints: operation(a.fetchedPoints, b.fetchedPoints),
    durationBuckets: a.durationBuckets.map((count, i) => operation(count, b.durationBuckets[i] ?? 0)),
  };
}

/** Adds up the entries that have the same id. */
export function sumById(entries: readonly NamedTraffic[]): readonly NamedTraffic[] {
  const sums = new Map<string, TrafficCounts>();
  for (const entry of entries)
    sums.set(entry.id, combineCounts(sums.get(entry.id) ?? NO_TRAFFIC, entry, plus));
  return [...sums].map(([id, counts]) => ({ id, ...counts }));
}

/** In ms, interpolated within its bucket as by Prometheus's `histogram_quantile`. `bounds` are in seconds. */
export function quantileMs(
  q: number,
  buckets: readonly number[],
  bounds: readonly number[],
): number | undefined {
  let rank = q * buckets.reduce((sum, count) => sum + count, 0);
  for (const [i, count] of buckets.entries()) {
    const lower = bounds[i - 1] ?? 0;
    if (count > 0 && rank <= count) return 1000 * (lower + ((bounds[i] ?? lower) - lower) * (rank / count));
    rank -= count;
  }
  return undefined;
}
