import type { JoinedSeries, RangeQuery } from '../provider.js';
import type { Series } from '../series.js';

/**
 * Merges the series of adjacent windows, earliest first, into those of one response: each once, in the backend's order.
 */
export function mergeSeries(
  windows: readonly (readonly Series[])[],
  { compare }: Pick<RangeQuery, 'compare'>,
): readonly JoinedSeries[] {
  const [first = [], ...others] = windows;
  if (others.every((series) => hasSameMetrics(series, first))) {
    return first.map(({ metric }, index) => ({
      metric,
      chunks: windows.flatMap((series) => series[index]?.points ?? []),
    }));
  }
  const chunks = new Map<string, Buffer[]>();
  for (const { metric, points } of windows.flat()) {
    const known = chunks.get(metric);
    if (known) known.push(points);
    else chunks.set(metric, [points]);
  }
  return [...chunks]
    .map(([metric, points]) => ({ metric, chunks: points }))
    .sort((a, b) => compare(a.metric, b.metric));
}

function hasSameMetrics(series: readonly Series[], others: readonly Series[]): boolean {
  return (
    series.length === others.length && series.every(({ metric }, index) => metric === others[index]?.metric)
  );
}
