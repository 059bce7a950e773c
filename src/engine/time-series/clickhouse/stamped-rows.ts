import { delimitedPoints, splitPoints } from '../store/delimited-points.js';
import type { JoinedSeries, PointFormat } from '../provider.js';
import type { Series } from '../series.js';

/**
 * The name of the column that is requested in addition to the client's own: the start of a row's bucket, in
 * seconds since 1970.
 */
export const STAMP = 'trickster_bucket';

/** A row as the client gets it, and the start of its bucket. */
export interface StampedRow {
  readonly text: string;
  readonly seconds: string;
}

/** No format has it within a row. */
const SEPARATOR = Buffer.from('\n\0');
const COLON = 0x3a;

/** Rows as they are stored, `1700000000:["a", 1]`: a date in a response does not say which moment it means. */
export const STAMPED_ROWS: PointFormat = delimitedPoints({
  separator: SEPARATOR,
  timeAt: (points, start, end) => {
    const colon = points.indexOf(COLON, start);
    const seconds = colon < 0 || colon > end ? NaN : Number(points.toString('latin1', start, colon));
    return Number.isNaN(seconds) ? undefined : seconds * 1000;
  },
});

/** All rows are one series: those of a bucket have an order of their own. */
export function seriesOf(rows: readonly StampedRow[]): readonly Series[] {
  if (rows.length === 0) return [];
  const text = rows.map(({ seconds, text: row }) => `${seconds}:${row}`).join(SEPARATOR.toString('latin1'));
  return [{ metric: '', points: Buffer.from(text) }];
}

/** The rows without their times. */
export function rowsOf(series: readonly JoinedSeries[]): readonly Buffer[] {
  return series
    .flatMap(({ chunks }) => chunks)
    .flatMap((chunk) => splitPoints(chunk, SEPARATOR))
    .map((row) => row.subarray(row.indexOf(COLON) + 1));
}
