import type { VNode } from 'preact';

import { labelOf, latencyText, percentText } from '../../src/tools/management/api/format.js';
import type { Overview } from '../../src/tools/management/api/overview.js';
import type { RouteDetail } from '../../src/tools/management/api/routes.js';
import { NO_TRAFFIC, type TrafficCounts } from '../../src/tools/management/api/traffic.js';
import { Chart } from '../components/chart.js';
import { Failure } from '../components/parts.js';
import { ProblemList } from '../components/problem-list.js';
import { RuleFlow } from '../components/rule-flow.js';
import { numberText, orDash, rateText, ratio } from '../data/numbers.js';
import type { Theme } from '../data/theme.js';
import { useJson } from '../data/use-polling.js';
import { RECENT_SECONDS, type TrafficById } from '../data/use-traffic.js';

interface RouteProps {
  readonly id: string;
  readonly traffic: TrafficById | undefined;
  readonly theme: Theme;
}

export function RouteView({
  id,
  overview,
  traffic,
  theme,
}: RouteProps & { readonly overview: Overview }): VNode {
  const { data, error } = useJson<RouteDetail>(`routes?${new URLSearchParams({ id }).toString()}`, 4_000);
  const attachments = error?.status === 404 ? [] : (data?.attachments ?? []);
  const backends = attachments.flatMap(({ rules }) =>
    rules.flatMap((rule) => rule.backends.map((each) => each.id)),
  );
  const problems = overview.problems.filter(({ subject }) => subject === id || backends.includes(subject));
  // TCP, TLS and UDP routes carry no requests.
  const hasRequests = attachments.length > 0 && !/^(TCP|TLS|UDP)Route/.test(id);
  return (
    <>
      <div class="title">
        <h1>{labelOf(id)}</h1>
        {hasRequests && (
          <a class="button" href={`#/tail?${new URLSearchParams({ route: id }).toString()}`}>
            Tail its requests
          </a>
        )}
      </div>
      <Failure error={error} />
      {problems.length > 0 && <ProblemList problems={problems} total={problems.length} />}
      {hasRequests && <Charts id={id} traffic={traffic} theme={theme} />}
      {attachments.map((attachment, i) => (
        <RuleFlow key={i} {...attachment} traffic={traffic?.byId} />
      ))}
    </>
  );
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
    title: 'Errors',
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
  {
    title: 'Cache hit ratio',
    label: 'hits',
    color: 'ok',
    format: percentText,
    minTop: 1,
    read: ((counts) => ratio(counts.cacheHits, counts.cacheRequests)) satisfies Read,
  },
] as const;

function Charts({ id, traffic, theme }: RouteProps): VNode {
  const intervals = traffic?.intervals ?? [];
  const { recent = NO_TRAFFIC, total = NO_TRAFFIC } = traffic?.byId.get(id) ?? {};
  const seconds = intervals.reduce((sum, interval) => sum + interval.seconds, 0);
  const times = intervals.map(({ atMs }) => atMs / 1000);
  return (
    <>
      <div class="charts narrow">
        {FIGURES.map(({ label, color, read, ...figure }) => (
          <Chart
            key={figure.title}
            {...figure}
            value={orDash(read(recent, seconds), figure.format)}
            hint={`in the last ${Math.min(RECENT_SECONDS, Math.round(seconds))} s`}
            times={times}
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
        Since the gateway started: {numberText(total.requests)} requests, {numberText(total.serverErrors)}{' '}
        with 5xx, {numberText(total.cacheHits)} cache hits.
      </p>
    </>
  );
}
