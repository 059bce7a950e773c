/**
 * The points of a series as compact JSON, in the order of their times. They are searched and cut as text, so a response is made by
 * copying. Floats are `[1700000000,"1"],[1700000015.5,"2"]`: each has exactly one `[`. Native histograms are
 * `[1700000000,{"count":"3","buckets":[[0,"1","2","3"]]}]`: each has exactly one `{`.
 */
import type { PointFormat } from '../provider.js';

const OPENING = 0x5b;
const COMMA = 0x2c;
const ZERO = 0x30;
const NINE = 0x39;
const OPEN_HISTOGRAM = 0x7b;
const CLOSE_HISTOGRAM = 0x7d;

/** The maximum length of a timestamp, in characters. */
export const MAX_TIME_LENGTH = 32;
/** A number with this many digits is exact. */
const MAX_EXACT_DIGITS = 15;

/** The time in ms of the point that begins at `at`; undefined if none does. */
export function timeOfPoint(points: Buffer, at: number): number | undefined {
  if (points[at] !== OPENING) return undefined;
  // Nearly all timestamps are whole seconds, which need no string.
  let whole = 0;
  let end = at + 1;
  for (let byte = points[end] ?? 0; byte >= ZERO && byte <= NINE; byte = points[++end] ?? 0)
    whole = whole * 10 + (byte - ZERO);
  if (points[end] === COMMA && end - at - 1 <= MAX_EXACT_DIGITS) return whole * 1000;
  const comma = points.indexOf(COMMA, end);
  if (comma < 0 || comma - at - 1 > MAX_TIME_LENGTH) return undefined;
  const seconds = Number(points.toString('latin1', at + 1, comma));
  return Number.isFinite(seconds) ? Math.round(seconds * 1000) : undefined;
}

export function lastTime(points: Buffer): number | undefined {
  const before = areHistograms(points) ? points.lastIndexOf(OPEN_HISTOGRAM) : points.length;
  return timeOfPoint(points, points.lastIndexOf(OPENING, before));
}

/** The points from one time to another, both included: a view, without commas around it. */
export function cropPoints(points: Buffer, fromMs: number, toMs: number): Buffer {
  // Most crops cut only one end.
  const start = (timeOfPoint(points, 0) ?? fromMs) >= fromMs ? 0 : firstPointFrom(points, fromMs);
  const end = (lastTime(points) ?? Infinity) <= toMs ? points.length : firstPointFrom(points, toMs + 1);
  // A comma precedes the first point that is left out.
  return points.subarray(start, end === points.length ? end : Math.max(start, end - 1));
}

function areHistograms(points: Buffer): boolean {
  return points[points.length - 2] === CLOSE_HISTOGRAM;
}

/** Where the first point at or after a position begins; -1 if there is none. */
function nextPoint(points: Buffer, from: number): number {
  if (!areHistograms(points)) return points.indexOf(OPENING, from);
  for (let at = points.indexOf(OPEN_HISTOGRAM, from); at >= 0; at = points.indexOf(OPEN_HISTOGRAM, at + 1)) {
    const start = points.lastIndexOf(OPENING, at);
    if (start >= from) return start;
  }
  return -1;
}

/** Where the first point at or after a time begins; the length if there is none. */
function firstPointFrom(points: Buffer, ms: number): number {
  let found = points.length;
  let low = 0;
  let high = points.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    const at = nextPoint(points, middle);
    const isInside = at >= 0 && at < high;
    if (isInside && (timeOfPoint(points, at) ?? ms) < ms) low = at + 1;
    else {
      if (isInside) found = at;
      high = middle;
    }
  }
  return found;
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
