import {
  combineCounts,
  minus,
  NO_TRAFFIC,
  plus,
  SAMPLE_MS,
} from '../../src/operations/management/api/traffic.js';
import type { TrafficCounts, TrafficReport } from '../../src/operations/management/api/traffic.js';
import { requestJson } from './request.js';
import { usePolling } from './use-polling.js';

/** The gateway keeps only totals for routes and backends, so the page records their history while it is open. */
export const RECENT_SECONDS = 60;

/** Allows for a slow connection to the gateway. */
const MAX_INTERVAL_MS = 4 * SAMPLE_MS;

export interface Traffic {
  /** Since the gateway started. */
  readonly total: TrafficCounts;
  /** In the last {@link TrafficById.seconds}. */
  readonly recent: TrafficCounts;
  /** Recent requests per second. Undefined after the first poll. */
  readonly rate: number | undefined;
}

/** The traffic between two polls. */
interface Interval {
  readonly startMs: number;
  readonly atMs: number;
  readonly seconds: number;
  readonly counts: ReadonlyMap<string, TrafficCounts>;
}

export interface TrafficById {
  readonly atMs: number;
  /** By the id of a route or backend. */
  readonly byId: ReadonlyMap<string, Traffic>;
  /** The backends that have a concurrency limit. */
  readonly queues: TrafficReport['queues'];
  /** For charts, oldest first. There may be gaps between them. */
  readonly intervals: readonly Interval[];
  /** The routes and backends beyond the limit of those that are counted. */
  readonly uncounted: ReadonlySet<string>;
  readonly series: TrafficReport['series'];
  /** The period of the recent figures. It ends now, and has no gap. */
  readonly seconds: number;
}

/** Undefined if the figures are unknown: they are still loading, or the object is not counted. */
export function trafficOf(traffic: TrafficById | undefined, id: string): Traffic | undefined {
  if (!traffic || traffic.uncounted.has(id)) return undefined;
  const rate = traffic.seconds > 0 ? 0 : undefined;
  return traffic.byId.get(id) ?? { total: NO_TRAFFIC, recent: NO_TRAFFIC, rate };
}

/** TCP, TLS and UDP routes carry no requests. */
export function carriesRequests(id: string): boolean {
  return !/^(TCP|TLS|UDP)Route/.test(id);
}

export function periodText({ seconds }: TrafficById): string {
  return `the last ${Math.round(seconds)} s`;
}

export function useTraffic(): TrafficById | undefined {
  return usePolling<TrafficById>(
    async (signal, previous) =>
      withReport(previous, await requestJson<TrafficReport>('traffic?live', signal)),
    'traffic',
    SAMPLE_MS,
  ).data;
}

/** After a pause, a restart or the loss of a replica, the difference is not the traffic of one interval. */
function intervalsSince(
  previous: TrafficById,
  { atMs, series, routes, backends }: TrafficReport,
): readonly Interval[] {
  const recent = previous.intervals.filter((interval) => interval.startMs >= atMs - RECENT_SECONDS * 1000);
  const elapsedMs = atMs - previous.atMs;
  if (previous.series !== series || elapsedMs <= 0 || elapsedMs > MAX_INTERVAL_MS) return recent;
  const counts = new Map<string, TrafficCounts>();
  for (const total of [...routes, ...backends]) {
    const added = combineCounts(total, previous.byId.get(total.id)?.total ?? NO_TRAFFIC, minus);
    if (added.requests > 0) counts.set(total.id, added);
  }
  return [...recent, { startMs: previous.atMs, atMs, seconds: elapsedMs / 1000, counts }];
}

/** What was recorded before a gap does not describe the present, so it stays in the charts and leaves the figures. */
function sinceLastGap(intervals: readonly Interval[], nowMs: number): readonly Interval[] {
  return intervals.slice(
    intervals.findLastIndex(({ atMs }, i) => atMs !== (intervals[i + 1]?.startMs ?? nowMs)) + 1,
  );
}

function withReport(previous: TrafficById | undefined, report: TrafficReport): TrafficById {
  const { atMs, series, routes, backends, queues, uncountedRoutes = [], uncountedBackends = [] } = report;
  const uncounted = new Set([...uncountedRoutes, ...uncountedBackends]);
  const totals = [...routes, ...backends].filter(({ id }) => !uncounted.has(id));
  const intervals = previous ? intervalsSince(previous, report) : [];
  const current = sinceLastGap(intervals, atMs);
  const seconds = current.reduce((sum, interval) => sum + interval.seconds, 0);
  const sums = new Map<string, TrafficCounts>();
  for (const [id, added] of current.flatMap(({ counts }) => [...counts]))
    sums.set(id, combineCounts(sums.get(id) ?? NO_TRAFFIC, added, plus));
  const byId = new Map(
    totals.map((total): [string, Traffic] => {
      const recent = sums.get(total.id) ?? NO_TRAFFIC;
      return [total.id, { total, recent, rate: seconds > 0 ? recent.requests / seconds : undefined }];
    }),
  );
  return { atMs, series, byId, queues, intervals, seconds, uncounted };
}
