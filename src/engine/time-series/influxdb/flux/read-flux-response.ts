import { groupBy } from '../../../../shared/util/collections/collections.js';
import { type Series, type SeriesResponse, UncacheableResponse } from '../../series.js';
import { cellsOf, type FluxTable, isFromStorage, metricOf, ROW_COLUMNS } from './flux-table.js';

/** The requested buckets. */
export interface FluxBuckets {
  /** Maps each bucket's `_time`, which is its end, to its start in ms, earliest first. */
  readonly starts: ReadonlyMap<string, number>;
  /** The value of empty buckets, or undefined if they have no row. */
  readonly empty: string | undefined;
}

const MAX_HEAD_LENGTH = 8192;

type Row = readonly string[];

/**
 * Parses the tables of annotated CSV. Rows for empty buckets are dropped, because their presence depends on the whole
 * window.
 * @throws UncacheableResponse
 */
export function readFluxResponse(body: Buffer, buckets: FluxBuckets): SeriesResponse {
  const text = body.toString('latin1');
  const blocks = text === '\r\n' ? [''] : text.split('\r\n\r\n');
  if (text === '' || blocks.pop() !== '') throw new UncacheableResponse('not-whole');
  const series = blocks.flatMap((block) => readBlock(block, buckets));
  if (series.some(({ metric }, index) => metric <= (series[index - 1]?.metric ?? '')))
    throw new UncacheableResponse('order');
  return { frame: { head: '', tail: '' }, series };
}

/** Reads tables that share their columns. An error that occurs mid-response is a table with different columns. */
function readBlock(block: string, buckets: FluxBuckets): readonly Series[] {
  const [datatype = '', group = '', defaults = '', header = '', ...lines] = block.split('\r\n');
  const columns = cellsOf(header) ?? [];
  const isKnown = datatype.startsWith('#datatype,') && ROW_COLUMNS.every((name) => columns.includes(name));
  const rows = lines.map((line) => cellsOf(line) ?? []);
  if (!isKnown || rows.length === 0 || rows.some((row) => row.length !== columns.length))
    throw new UncacheableResponse('not-understood');
  // Each table is stored with a copy of these lines.
  if (datatype.length + group.length + defaults.length + header.length > MAX_HEAD_LENGTH)
    throw new UncacheableResponse('not-understood');
  const annotations = { datatype, group, default: defaults };
  return [...groupBy(rows, (row) => row[2] ?? '').values()].map((own) => {
    const cells = columns.map((name, index) => (ROW_COLUMNS.includes(name) ? '' : (own[0]?.[index] ?? '')));
    const table = { annotations, columns, cells };
    return { metric: metricOf(table), points: pointsOf(own, table, buckets) };
  });
}

function pointsOf(rows: readonly Row[], table: FluxTable, { starts, empty }: FluxBuckets): Buffer {
  const [time, value] = [table.columns.indexOf('_time'), table.columns.indexOf('_value')];
  // Flux versions treat empty buckets differently, and an empty string is indistinguishable from a missing value.
  const isFillable =
    isFromStorage(table) &&
    rows.length === starts.size &&
    table.annotations.datatype.split(',')[value] !== 'string';
  const points: string[] = [];
  let latest = -Infinity;
  for (const row of rows) {
    const start = starts.get(row[time] ?? '');
    if (start === undefined || start <= latest) throw new UncacheableResponse('other-times');
    latest = start;
    if (row[value] !== empty) points.push([start, row[value]].join(' '));
  }
  if (points.length === 0 || (empty !== undefined && !isFillable))
    throw new UncacheableResponse('empty-buckets');
  return Buffer.from(points.join('\n'), 'latin1');
}
