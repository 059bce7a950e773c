import { combineCounts, minus, NO_TRAFFIC } from '../../src/tools/management/api/traffic.js';
import type { NamedTraffic, TrafficCounts, TrafficReport } from '../../src/tools/management/api/traffic.js';
import { requestJson } from './request.js';
import { usePolling } from './use-polling.js';

export interface Traffic {
  /** Since the gateway started. */
  readonly total: TrafficCounts;
  /** Requests per second between the last two polls. Undefined after the first poll. */
  readonly rate: number | undefined;
}

interface TrafficById {
  readonly atMs: number;
  readonly routes: ReadonlyMap<string, Traffic>;
  readonly backends: ReadonlyMap<string, Traffic>;
}

export function useTraffic(): TrafficById | undefined {
  return usePolling<TrafficById>(
    async (signal, previous) => {
      const { atMs, routes, backends } = await requestJson<TrafficReport>('traffic', signal);
      const seconds = (atMs - (previous?.atMs ?? 0)) / 1000;
      return {
        atMs,
        routes: withRates(routes, previous?.routes, seconds),
        backends: withRates(backends, previous?.backends, seconds),
      };
    },
    'traffic',
    2_000,
  ).data;
}

function withRates(
  entries: readonly NamedTraffic[],
  before: ReadonlyMap<string, Traffic> | undefined,
  seconds: number,
): ReadonlyMap<string, Traffic> {
  return new Map(
    entries.map((total) => {
      const { requests } = combineCounts(total, before?.get(total.id)?.total ?? NO_TRAFFIC, minus);
      return [total.id, { total, rate: before && requests / seconds }];
    }),
  );
}
