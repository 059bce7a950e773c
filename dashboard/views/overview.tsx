import type { VNode } from 'preact';
import { useMemo } from 'preact/hooks';

import { ageText, latencyText, percentText, sizeText } from '../../src/operations/management/api/format.js';
import type { Overview } from '../../src/operations/management/api/overview.js';
import {
  combineTotals,
  NO_TRAFFIC,
  plus,
  quantileMs,
  SAMPLE_MS,
} from '../../src/operations/management/api/traffic.js';
import type { TrafficSample, TrafficTotals } from '../../src/operations/management/api/traffic.js';
import { DURATION_BUCKETS } from '../../src/shared/telemetry/traffic-counters.js';
import { Chart, type Series } from '../components/chart.js';
import { ProblemList } from '../components/problem-list.js';
import { setQuery } from '../data/location.js';
import {
  hitRatio,
  numberText,
  orDash,
  rateText,
  ratio,
  revalidationRatio,
  timeText,
} from '../data/numbers.js';
import type { Theme } from '../data/theme.js';

const WINDOWS = [1, 5, 15];
/** The charts of the cache follow in a row of their own. */
const TRAFFIC_CHARTS = 3;
const NOTHING: TrafficTotals = {
  ...NO_TRAFFIC,
  savedRequests: 0,
  savedBytes: 0,
  sentBytes: 0,
  cachedPoints: 0,
  fetchedPoints: 0,
  durationBuckets: [],
};

type Read = (totals: TrafficTotals, seconds: number) => number | undefined;

interface Figure {
  readonly title: string;
  /** Of the whole window. */
  readonly headline: (totals: TrafficTotals, seconds: number) => string;
  readonly hint: string;
  readonly format: (value: number) => string;
  readonly minTop: number;
  readonly series: readonly (readonly [label: string, color: Series['color'], read: Read])[];
}

const FIGURES: readonly Figure[] = [
  {
    title: 'Requests',
    headline: ({ requests }, seconds) => rateText(ratio(requests, seconds) ?? 0),
    hint: 'on average',
    format: rateText,
    minTop: 4,
    series: [['all listeners', 'accent', ({ requests }, seconds) => requests / seconds]],
  },
  {
    title: 'Errors',
    headline: ({ serverErrors, requests }) => orDash(ratio(serverErrors, requests), percentText),
    hint: 'of responses are 5xx',
    format: percentText,
    minTop: 0.04,
    series: [
      ['5xx', 'error', ({ serverErrors, requests }) => ratio(serverErrors, requests)],
      ['4xx', 'warning', ({ clientErrors, requests }) => ratio(clientErrors, requests)],
    ],
  },
  {
    title: 'Latency',
    headline: ({ durationSum, requests }) => orDash(ratio(1000 * durationSum, requests), latencyText),
    hint: 'on average',
    format: latencyText,
    minTop: 1,
    series: [
      ['mean', 'accent', ({ durationSum, requests }) => ratio(1000 * durationSum, requests)],
      ['p95', 'warning', ({ durationBuckets }) => quantileMs(0.95, durationBuckets, DURATION_BUCKETS)],
      ['p99', 'muted', ({ durationBuckets }) => quantileMs(0.99, durationBuckets, DURATION_BUCKETS)],
    ],
  },
  {
    title: 'Cache hit ratio',
    headline: (totals) => orDash(hitRatio(totals), percentText),
    hint: 'on rules with caching',
    format: percentText,
    minTop: 1,
    series: [
      ['hits', 'ok', hitRatio],
      ['revalidated', 'muted', revalidationRatio],
    ],
  },
  {
    title: 'Backend requests saved',
    headline: ({ savedRequests }) => numberText(savedRequests),
    hint: 'served as full hits',
    format: rateText,
    minTop: 4,
    series: [
      ['saved', 'ok', ({ savedRequests }, seconds) => savedRequests / seconds],
      ['all requests', 'muted', ({ requests }, seconds) => requests / seconds],
    ],
  },
  {
    title: 'Backend bytes saved',
    headline: ({ savedBytes }) => sizeText(savedBytes),
    hint: 'served as full hits',
    format: (bytes) => `${sizeText(bytes)}/s`,
    minTop: 1000,
    series: [
      ['saved', 'ok', ({ savedBytes }, seconds) => savedBytes / seconds],
      ['all responses', 'muted', ({ sentBytes }, seconds) => sentBytes / seconds],
    ],
  },
];

/** A refreshed graph is a partial hit, which saves neither a request nor a whole body. */
const POINTS: Figure = {
  title: 'Time-series points',
  headline: ({ cachedPoints }) => numberText(cachedPoints),
  hint: 'served from the cache',
  format: rateText,
  minTop: 4,
  series: [
    ['from the cache', 'ok', ({ cachedPoints }, seconds) => cachedPoints / seconds],
    ['fetched', 'muted', ({ fetchedPoints }, seconds) => fetchedPoints / seconds],
  ],
};

export function OverviewView({
  overview,
  theme,
  query,
}: {
  overview: Overview;
  theme: Theme;
  query: URLSearchParams;
}): VNode {
  const { problems, problemCount, samples, replicas, atMs = Date.now() } = overview;
  const minutes = WINDOWS.find((each) => String(each) === query.get('minutes')) ?? 1;
  const { charts, counted } = useMemo(() => {
    const shown = samples.filter((sample) => sample.atMs > atMs - minutes * 60_000);
    // What was recorded before all replicas restarted stays in the charts, and leaves the figures.
    const sinceMs = Math.min(...replicas.map(({ startedAtMs = Infinity }) => startedAtMs));
    const current = shown.filter((sample) => sample.atMs > sinceMs);
    const hasPoints = samples.some(({ cachedPoints, fetchedPoints }) => cachedPoints + fetchedPoints > 0);
    return { charts: chartsOf(shown, current, hasPoints, atMs), counted: current };
  }, [samples, replicas, minutes, atMs]);
  const covered = ageText((counted.length * SAMPLE_MS) / 1000);
  const started = replicas.filter(({ startedAtMs = 0 }) => startedAtMs > atMs - minutes * 60_000);
  return (
    <>
      <div class="title">
        <h1>Overview</h1>
        <div class="segments" role="group" aria-label="Time range">
          {WINDOWS.map((each) => (
            <button
              key={each}
              aria-pressed={each === minutes}
              onClick={() => {
                setQuery({ minutes: String(each) });
              }}
            >
              {each} min
            </button>
          ))}
        </div>
      </div>
      {problemCount > 0 ? (
        <ProblemList problems={problems} total={problemCount} />
      ) : (
        <p class="notice ok">
          <b>No problems found.</b>{' '}
          {counted.length > 0 &&
            counted.every(({ requests }) => requests === 0) &&
            'No requests in the period shown.'}
        </p>
      )}
      <p class="muted" aria-label="Period">
        The figures cover {covered} of the last {minutes} min.{' '}
        {started.length > 0 &&
          `Counts restart with their replica: ${started.map(({ name, startedAtMs = 0 }) => `${name} started at ${timeText(startedAtMs)}`).join(', ')}.`}
      </p>
      {[charts.slice(0, TRAFFIC_CHARTS), charts.slice(TRAFFIC_CHARTS)].map((row, i) => (
        <div key={i} class="charts">
          {row.map((chart) => (
            <Chart key={chart.title} {...chart} windowSeconds={minutes * 60} theme={theme} />
          ))}
        </div>
      ))}
    </>
  );
}

function chartsOf(
  samples: readonly TrafficSample[],
  counted: readonly TrafficSample[],
  hasPoints: boolean,
  nowMs: number,
) {
  const totals = counted.reduce<TrafficTotals>((sum, sample) => combineTotals(sample, sum, plus), NOTHING);
  const seconds = SAMPLE_MS / 1000;
  const times = samples.map(({ atMs }) => atMs / 1000);
  const spans = samples.map(() => seconds);
  return (hasPoints ? FIGURES.toSpliced(-2, 0, POINTS) : FIGURES).map(({ headline, series, ...figure }) => {
    const value = counted.length > 0 ? headline(totals, counted.length * seconds) : '–';
    const reason = totals.requests > 0 ? 'no requests to a cached rule' : 'no requests';
    return {
      ...figure,
      ...(value === '–' && { hint: counted.length > 0 ? reason : 'no data yet' }),
      value,
      times,
      spans,
      end: nowMs / 1000,
      series: series.map(([label, color, read]) => ({
        label,
        color,
        values: samples.map((sample) => read(sample, seconds)),
      })),
    };
  });
}
