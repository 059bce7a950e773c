import type { VNode } from 'preact';

import { countText, latencyText, percentText } from '../../src/operations/management/api/format.js';
import { NO_TRAFFIC, type TrafficCounts } from '../../src/operations/management/api/traffic.js';
import { hitRatio, orDash, rateText, ratio } from '../data/numbers.js';
import type { Theme } from '../data/theme.js';
import { periodText, RECENT_SECONDS, type TrafficById, trafficOf } from '../data/use-traffic.js';
import { Chart } from './chart.js';
import { Empty, isRoute } from './parts.js';

export interface TrafficProps {
  /** The id of a route or backend. */
  readonly id: string;
  readonly traffic: TrafficById | undefined;
  readonly theme: Theme;
}

type Read = (counts: TrafficCounts, seconds: number) => number | undefined;

const FIGURES = [
  {
    title: 'Requests',
    label: 'requests',
    color: 'accent',
    format: rateText,
    minTop: 4,
    read: ((counts, seconds) => ratio(counts.requests, seconds)) satisfies Read,
  },
  {
    title: 'Client errors',
    label: '4xx',
    color: 'warning',
    format: percentText,
    minTop: 0.04,
    read: ((counts) => ratio(counts.clientErrors, counts.requests)) satisfies Read,
  },
  {
    title: 'Server errors',
    label: '5xx',
    color: 'error',
    format: percentText,
    minTop: 0.04,
    read: ((counts) => ratio(counts.serverErrors, counts.requests)) satisfies Read,
  },
  {
    title: 'Latency',
    label: 'mean',
    color: 'accent',
    format: latencyText,
    minTop: 1,
    read: ((counts) => ratio(1000 * counts.durationSum, counts.requests)) satisfies Read,
  },
] as const;

const HIT_RATIO = {
  title: 'Cache hit ratio',
  label: 'hits',
  color: 'ok',
  format: percentText,
  minTop: 1,
  read: ((counts) => hitRatio(counts)) satisfies Read,
} as const;

/** `isCached` is false for a route without a cache policy. */
export function TrafficCharts({
  id,
  traffic,
  theme,
  isCached = true,
}: TrafficProps & { readonly isCached?: boolean }): VNode {
  const own = trafficOf(traffic, id);
  if (!traffic) return <Empty>Loading its traffic…</Empty>;
  if (!own)
    return (
      <p class="notice warning">
        Its requests are not counted, because there are more {isRoute(id) ? 'routes' : 'backends'} than the
        gateway counts separately. The live tail and the access log show them.
      </p>
    );
  const figures = isRoute(id) ? [...FIGURES, HIT_RATIO] : FIGURES;
  const { intervals, seconds, atMs } = traffic;
  const { recent, total } = own;
  const revalidations = total.cacheRevalidations;
  const times = intervals.map((each) => each.atMs / 1000);
  const hintOf = (title: string, value: number | undefined): string => {
    if (title === HIT_RATIO.title && !isCached) return 'not cached';
    if (seconds === 0) return 'loading';
    if (value !== undefined) return `in ${periodText(traffic)}`;
    return recent.requests > 0 ? 'no requests to a cached rule' : `no requests in ${periodText(traffic)}`;
  };
  return (
    <>
      <div class="charts narrow">
        {figures.map(({ label, color, read, ...figure }) => (
          <Chart
            key={figure.title}
            {...figure}
            value={orDash(read(recent, seconds), figure.format)}
            hint={hintOf(figure.title, read(recent, seconds))}
            times={times}
            spans={intervals.map((each) => each.seconds)}
            end={atMs / 1000}
            series={[
              {
                label,
                color,
                values: intervals.map((each) => read(each.counts.get(id) ?? NO_TRAFFIC, each.seconds)),
              },
            ]}
            windowSeconds={RECENT_SECONDS}
            theme={theme}
          />
        ))}
      </div>
      <p class="muted">
        Since the gateway started: {countText(total.requests, 'request')},{' '}
        {total.clientErrors.toLocaleString('en')} with 4xx, {total.serverErrors.toLocaleString('en')} with 5xx
        {isRoute(id) &&
          isCached &&
          `, ${countText(total.cacheHits - revalidations, 'cache hit')}, ${countText(revalidations, 'revalidation')}`}
        .
      </p>
    </>
  );
}
