import type { PointFormat } from '../provider.js';

/**
 * Points of a series as Prometheus writes them, `[1700000000,"1"],[1700000015.5,"2"]`, in the order of their times. They
 * are searched and cut as text, so a response is made by copying. No value has a bracket in it.
 */
const OPENING = 0x5b;
const COMMA = 0x2c;

/** Time in ms of the point that begins at `at`; undefined when none does. */
export function timeOfPoint(points: Buffer, at: number): number | undefined {
  const comma = points[at] === OPENING ? points.indexOf(COMMA, at) : -1;
  if (comma < 0 || comma - at > 24) return undefined;
  const seconds = Number(points.toString('latin1', at + 1, comma));
  return Number.isFinite(seconds) ? Math.round(seconds * 1000) : undefined;
}

export function lastTime(points: Buffer): number | undefined {
  return timeOfPoint(points, points.lastIndexOf(OPENING));
}

/** The points from one time to another, both included: a view, without commas around it. */
export function cropPoints(points: Buffer, fromMs: number, toMs: number): Buffer {
  const start = firstPointFrom(points, fromMs);
  const end = firstPointFrom(points, toMs + 1);
  // In front of a later point is the comma that parts it from those that stay.
  return points.subarray(start, end === points.length ? end : Math.max(start, end - 1));
}

/** Where the first point at or after a time begins; the length when there is none. */
function firstPointFrom(points: Buffer, ms: number): number {
  let low = 0;
  let high = points.length;
  while (low < high) {
    const middle = points.indexOf(OPENING, (low + high) >>> 1);
    if (middle < 0 || middle >= high) {
      // The second half has no other beginning: look at what begins in the first one, from its start.
      const at = points.indexOf(OPENING, low);
      if (at < 0 || at >= high) return high;
      if ((timeOfPoint(points, at) ?? ms) >= ms) return at;
      low = at + 1;
    } else if ((timeOfPoint(points, middle) ?? ms) >= ms) {
      high = middle;
    } else {
      low = middle + 1;
    }
  }
  return high;
}

export const PROMETHEUS_POINTS: PointFormat = {
  separator: Buffer.from(','),
  crop: cropPoints,
  span: (points) => {
    const first = timeOfPoint(points, 0);
    const last = lastTime(points);
    return first === undefined || last === undefined ? undefined : [first, last];
  },
};
