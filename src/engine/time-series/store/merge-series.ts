import type { JoinedSeries, RangeQuestion } from '../provider.js';
import type { Series } from '../series.js';

/** Series of neighbouring windows, the earliest first, as one answer has them: each once, in the backend's order. */
export function mergeSeries(
  windows: readonly (readonly Series[])[],
  { compare }: Pick<RangeQuestion, 'compare'>,
): readonly JoinedSeries[] {
  const [first = [], ...others] = windows;
  if (others.every((series) => hasSameMetrics(series, first))) {
    return first.map(({ metric }, index) => ({
      metric,
      pieces: windows.flatMap((series) => series[index]?.points ?? []),
    }));
  }
  const pieces = new Map<string, Buffer[]>();
  for (const { metric, points } of windows.flat()) {
    const known = pieces.get(metric);
    if (known) known.push(points);
    else pieces.set(metric, [points]);
  }
  return [...pieces]
    .map(([metric, points]) => ({ metric, pieces: points }))
    .sort((a, b) => compare(a.metric, b.metric));
}

function hasSameMetrics(series: readonly Series[], others: readonly Series[]): boolean {
  return (
    series.length === others.length && series.every(({ metric }, index) => metric === others[index]?.metric)
  );
}
