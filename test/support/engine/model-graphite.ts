import {
  MODEL_SERIES,
  type ModelDatabase,
  type ModelRequest,
  modelPoints,
  type ModelSeries,
} from './model-databases.js';

/** Points of this archive are kept for so long; older windows are read from the next one. */
const ARCHIVES = [
  { interval: 10, age: 4 * 3600 },
  { interval: 60, age: Infinity },
] as const;

/**
 * Responds to `render` with the points after `from` up to `until`, consolidated if they exceed
 * `maxDataPoints`.
 */
export const MODEL_GRAPHITE: ModelDatabase = {
  responseFor: ({ parameters }: ModelRequest, nowMs) => {
    const numberOf = (name: string): number => Number(parameters.get(name));
    const now = parameters.has('now') ? numberOf('now') : Math.floor(nowMs / 1000);
    const [from, until] = [numberOf('from'), Math.min(numberOf('until'), now)];
    const { interval } = ARCHIVES.find(({ age }) => age >= now - from) ?? ARCHIVES[1];
    const [start, end] = [
      after(from, interval),
      Math.max(after(until, interval), after(from, interval) + interval),
    ];
    const stored = (series: ModelSeries): readonly StoredPoint[] =>
      Array.from({ length: (end - start) / interval }, (_, index) => {
        const at = start + index * interval;
        const own = modelPoints(series, at, at + interval - 1, nowMs);
        return [own.length > 0 ? own.reduce((sum, { value }) => sum + value, 0) : null, at];
      });
    if (parameters.get('format') === 'raw')
      return MODEL_SERIES.map(
        ({ name }) => `${name},${String(start)},${String(end)},${String(interval)}|None\n`,
      ).join('');
    const most = parameters.has('maxDataPoints') ? numberOf('maxDataPoints') : Infinity;
    return `[${MODEL_SERIES.map((series) => textOf(series.name, consolidated(stored(series), interval, most))).join(', ')}]`;
  },
};

type StoredPoint = readonly [value: number | null, seconds: number];

function after(seconds: number, interval: number): number {
  return (Math.floor(seconds / interval) + 1) * interval;
}

/** One point stands at each multiple of the new length, for what begins one interval before it. */
function consolidated(
  points: readonly StoredPoint[],
  interval: number,
  most: number,
): readonly StoredPoint[] {
  if (points.length <= most) return points;
  const length = Math.ceil(points.length / most) * interval;
  const groups = new Map<number, number[]>();
  const first = after(points[0]?.[1] ?? 0, length);
  for (const [value, seconds] of points) {
    const time = Math.floor((seconds + interval) / length) * length;
    if (time < first) continue;
    const group = groups.get(time) ?? [];
    groups.set(time, value === null ? group : [...group, value]);
  }
  return [...groups].map(([time, values]) => [values.length > 0 ? Math.max(...values) : null, time]);
}

function textOf(name: string, points: readonly StoredPoint[]): string {
  const target = JSON.stringify(name);
  const rows = points.map(([value, seconds]) => `[${String(value)}, ${String(seconds)}]`).join(', ');
  return `{"target": ${target}, "tags": {"name": ${target}}, "datapoints": [${rows}]}`;
}
