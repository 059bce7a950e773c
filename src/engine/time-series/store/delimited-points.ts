import type { PointFormat } from '../provider.js';

/** How points are delimited in a database's response text. */
export interface Delimited {
  /** Between two points, and never within one. */
  readonly separator: Buffer;
  /** The time in ms of the point between two offsets of a text. Undefined if it cannot be read. */
  readonly timeAt: (points: Buffer, start: number, end: number) => number | undefined;
}

/** Points that are searched and cut as text, so a response is made by copying. Several may have the same time. */
export function delimitedPoints({ separator, timeAt }: Delimited): PointFormat {
  const endOf = (points: Buffer, start: number): number => {
    const end = points.indexOf(separator, start);
    return end < 0 ? points.length : end;
  };
  const timeFrom = (points: Buffer, start: number): number | undefined =>
    timeAt(points, start, endOf(points, start));
  /** The offset of the first point at or after a time. If there is none, the length plus one separator. */
  const firstFrom = (points: Buffer, ms: number): number => {
    let low = 0;
    let high = points.length + separator.length;
    while (low < high) {
      // The first point that begins in the second half, or else the point known to begin at `low`.
      const next = endOf(points, (low + high) >>> 1) + separator.length;
      const start = next < high ? next : low;
      if ((timeFrom(points, start) ?? ms) < ms) low = endOf(points, start) + separator.length;
      else high = start;
    }
    return high;
  };
  return {
    separator,
    crop: (points, fromMs, toMs) => {
      const start = firstFrom(points, fromMs);
      const end = firstFrom(points, toMs + 1) - separator.length;
      return start < end ? points.subarray(start, end) : points.subarray(0, 0);
    },
    span: (points) => {
      const last = points.lastIndexOf(separator);
      const first = timeFrom(points, 0);
      const final = timeFrom(points, last < 0 ? 0 : last + separator.length);
      return first === undefined || final === undefined ? undefined : [first, final];
    },
  };
}

/** The points of a text, each a view of it. */
export function splitPoints(points: Buffer, separator: Buffer): readonly Buffer[] {
  const all: Buffer[] = [];
  let start = 0;
  for (;;) {
    const end = points.indexOf(separator, start);
    if (end < 0) return [...all, points.subarray(start)];
    all.push(points.subarray(start, end));
    start = end + separator.length;
  }
}
