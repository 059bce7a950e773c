import { delimitedPoints, splitPoints } from '../store/delimited-points.js';
import type { PointFormat } from '../provider.js';
import { FILL_EMPTY_COLUMN, UncacheableResponse } from '../series.js';
import { timeOf, type StepGrid, type StepRange } from '../step-grid.js';
import { ROW_SEPARATOR } from './influx-response.js';
import type { TimeText } from './influx-time.js';
import type { BucketStatement } from './influxql-statement.js';

const COMMA = 0x2c;
const NULL = Buffer.from('null');
/** A row begins with its time, which may be a string. Anything after a comma is a value. */
const OTHER_CELLS = [',"', ',true', ',false'].map((start) => Buffer.from(start));

/** Rows `1700000000,1.5,null` whose first value is the time. */
export function influxPoints(times: TimeText): PointFormat {
  return delimitedPoints({
    separator: ROW_SEPARATOR,
    timeAt: (points, start, end) => {
      const comma = points.indexOf(COMMA, start);
      return comma < 0 || comma > end ? undefined : times.read(points.toString('latin1', start, comma));
    },
  });
}

/** Returns the value of each column for an empty bucket, or undefined if such a bucket has no row. */
export function emptyCells({ fill, columns }: BucketStatement): readonly string[] | undefined {
  if (fill === 'none') return undefined;
  return columns.map((column) => (fill !== 'null' ? String(fill) : column === 'count' ? '0' : 'null'));
}

/** String and boolean columns are filled differently from numeric ones, and only their values reveal the type. */
export function isFillable(points: Buffer, empty: readonly string[] | undefined): boolean {
  return !empty?.some((cell) => cell !== 'null') || !OTHER_CELLS.some((cell) => points.includes(cell));
}

export interface FilledWindow {
  readonly grid: StepGrid;
  readonly steps: StepRange;
  readonly times: TimeText;
  readonly statement: BucketStatement;
  readonly empty: readonly string[];
  /** The columns that have a value in any series of the measurement. */
  readonly usedColumns: () => ReadonlySet<number>;
}

/** The indexes of the columns that have a value, without the time. */
export function columnsWithValues(chunks: readonly Buffer[]): ReadonlySet<number> {
  const columns = new Set<number>();
  for (const row of chunks.flatMap((chunk) => splitPoints(chunk, ROW_SEPARATOR)))
    for (const [index, cell] of row.toString().split(',').slice(1).entries())
      if (cell !== 'null') columns.add(index);
  return columns;
}

/**
 * Takes rows that were requested without filling, and adds one for each empty bucket of the window. Returns
 * undefined if the rows do not show how InfluxDB would fill them.
 * @throws UncacheableResponse
 */
export function fillRows(chunks: readonly Buffer[], window: FilledWindow): readonly Buffer[] | undefined {
  const { grid, steps, times, empty } = window;
  if (!chunks.every((chunk) => isFillable(chunk, empty))) return undefined;
  const hasGaps = empty.length > 1 && empty.some((cell) => cell !== 'null') && chunks.some(hasNull);
  const found = chunks.flatMap((chunk) => splitPoints(chunk, ROW_SEPARATOR));
  if (!hasGaps && found.length === steps.to - steps.from + 1) return chunks;
  const { rows, cells } = hasGaps ? fillGaps(found, window) : { rows: found, cells: empty.join(',') };
  const filled: Buffer[] = [];
  let next = 0;
  for (let step = steps.from; step <= steps.to; step++) {
    const time = times.write(timeOf(grid, step));
    const row = rows[next];
    if (row?.toString('latin1', 0, time.length + 1) === `${time},`) {
      filled.push(row);
      next += 1;
    } else {
      filled.push(Buffer.from(`${time},${cells}`));
    }
  }
  return filled;
}

function hasNull(points: Buffer): boolean {
  return points.includes(NULL);
}

/** Fills the gaps in individual columns, and determines the values of those columns for an empty bucket. */
function fillGaps(
  found: readonly Buffer[],
  { statement, empty, usedColumns }: FilledWindow,
): { readonly rows: readonly Buffer[]; readonly cells: string } {
  const table = found.map((row) => row.toString().split(','));
  const isAbsent = empty.map((_, index) => table.every((row) => row[index + 1] === 'null'));
  // A column without a value in any series may be of any type, or name a field that does not exist.
  if (statement.fill !== 'null' && isAbsent.some((absent, index) => absent && !usedColumns().has(index)))
    throw new UncacheableResponse(FILL_EMPTY_COLUMN);
  // A series that has nothing to count in the whole window has no counts.
  const fillings = empty.map((cell, index) =>
    statement.fill === 'null' && isAbsent[index] === true ? 'null' : cell,
  );
  const rows = table.map(([time = '', ...cells]) =>
    [time, ...cells.map((cell, index) => (cell === 'null' ? (fillings[index] ?? cell) : cell))].join(','),
  );
  return { rows: rows.map((row) => Buffer.from(row)), cells: fillings.join(',') };
}
