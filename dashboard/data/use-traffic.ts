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

export interface Traffic {
  /** Since the gateway started. */
  readonly total: TrafficCounts;
  /** Within {@link RECENT_SECONDS}. */
  readonly recent: TrafficCounts;
  /** Recent requests per second. Undefined after the first poll. */
  readonly rate: number | undefined;
}

/** The traffic between two polls. */
interface Interval {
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
  /** Oldest first. */
  readonly intervals: readonly Interval[];
  /** Some routes are counted together. */
  readonly isPartial: boolean;
}

export function useTraffic(): TrafficById | undefined {
  return usePolling<TrafficById>(
    async (signal, previous) => withReport(previous, await requestJson<TrafficReport>('traffic', signal)),
    'traffic',
    SAMPLE_MS,
  ).data;
}

function withReport(
  previous: TrafficById | undefined,
  { atMs, routes, backends, queues }: TrafficReport,
): TrafficById {
  const totals = [...routes, ...backends].filter(({ id }) => id !== 'other');
  const startMs = atMs - RECENT_SECONDS * 1000;
  const intervals = (previous?.intervals ?? []).filter((interval) => interval.atMs > startMs);
  // After a long pause, as in a hidden tab, the difference is not recent traffic.
  if (previous && previous.atMs > startMs && previous.atMs < atMs) {
    const counts = new Map<string, TrafficCounts>();
    for (const total of totals) {
      const added = combineCounts(total, previous.byId.get(total.id)?.total ?? NO_TRAFFIC, minus);
      if (added.requests > 0) counts.set(total.id, added);
    }
    intervals.push({ atMs, seconds: (atMs - previous.atMs) / 1000, counts });
  }
  const seconds = intervals.reduce((sum, interval) => sum + interval.seconds, 0);
  const sums = new Map<string, TrafficCounts>();
  for (const [id, added] of intervals.flatMap(({ counts }) => [...counts]))
    sums.set(id, combineCounts(sums.get(id) ?? NO_TRAFFIC, added, plus));
  const byId = new Map(
    totals.map((total): [string, Traffic] => {
      const recent = sums.get(total.id) ?? NO_TRAFFIC;
      return [total.id, { total, recent, rate: seconds > 0 ? recent.requests / seconds : undefined }];
    }),
  );
  return { atMs, byId, queues, intervals, isPartial: routes.some(({ id }) => id === 'other') };
}
