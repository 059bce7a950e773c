import type { StepAlignment } from '../../../shared/ir/cache-policy.js';
import type { Provider, RangeQuery, SubQuery } from '../provider.js';
import type { QueryRequest } from '../query/database-request.js';
import { alignmentOf, statementHints } from '../query/query-hints.js';
import { ROW_BUDGET, type SeriesResponse, UncacheableResponse } from '../series.js';
import { stepAt, type StepGrid, type StepRange, timeOf } from '../step-grid.js';
import { alignBuckets, type AlignedWindow } from '../store/bucket-ends.js';
import { NotSplittable } from '../syntax/statement-tokens.js';
import { type BucketQuery, readBucketQuery } from './bucket-query.js';
import { FORMATS } from './formats.js';
import type { ResponseFormat } from './response-format.js';
import { sizeOfSql, wholeSql } from './sql-outline.js';
import { CLICKHOUSE_SQL } from './sql-tokens.js';
import { rowsOf, seriesOf, STAMP, STAMPED_ROWS } from './stamped-rows.js';
import type { TimeEnd } from './time-range.js';

/** The window of a query in buckets. */
interface QueryWindow extends AlignedWindow {
  readonly grid: StepGrid;
}

/** A query with more buckets is passed to the database uncached. */
const MAX_STEPS = 50_000;

/** @throws NotSplittable */
function queryWindow(
  { ends, bucket: { seconds } }: Pick<BucketQuery, 'ends' | 'bucket'>,
  alignment: StepAlignment,
): QueryWindow {
  const from = latest(ends.filter(({ side }) => side === 'from'));
  const to = earliest(ends.filter(({ side }) => side === 'to'));
  if (!from || !to) throw new NotSplittable('no-window');
  const grid = { stepMs: seconds * 1000, phaseMs: 0 };
  const steps = { from: stepAt(grid, from.ms), to: stepAt(grid, to.isIncluded ? to.ms : to.ms - 1) };
  if (steps.to < steps.from || steps.to - steps.from >= MAX_STEPS) throw new NotSplittable('window');
  // A column may have sub-second precision, so only an exclusive end proves that a whole bucket is included.
  const whole = {
    from: from.isIncluded && from.ms <= timeOf(grid, steps.from) ? steps.from : steps.from + 1,
    to: !to.isIncluded && to.ms >= timeOf(grid, steps.to + 1) ? steps.to : steps.to - 1,
  };
  const aligned = alignBuckets({ steps, whole }, alignment);
  if (aligned.steps.to < aligned.steps.from) throw new NotSplittable('window');
  return { grid, ...aligned };
}

function latest(ends: readonly TimeEnd[]): TimeEnd | undefined {
  const ms = Math.max(...ends.map((end) => end.ms));
  const last = ends.filter((end) => end.ms === ms);
  return last.find(({ isIncluded }) => !isIncluded) ?? last[0];
}

function earliest(ends: readonly TimeEnd[]): TimeEnd | undefined {
  const ms = Math.min(...ends.map((end) => end.ms));
  const first = ends.filter((end) => end.ms === ms);
  return first.find(({ isIncluded }) => !isIncluded) ?? first[0];
}

/** ClickHouse's HTTP interface. The query is either in the URL or in the body. */
export const CLICKHOUSE: Provider = {
  concerns: (method, path) => (method === 'GET' || method === 'POST') && path.endsWith('/'),
  isTimeless: true,
  read: (request) => ({ type: 'range', seriesQuery: queryOf(request) }),
  sizeOf: sizeOfSql,
  asWhole: wholeSql,
};

/** The supported parameters. Others are settings that may change the contents of a response. */
const KNOWN = new Set(
  `add_http_cors_header database default_format enable_http_compression max_execution_time
  output_format_json_quote_64bit_integers output_format_json_quote_denormals password query readonly user
  wait_end_of_query`.split(/\s+/),
);

/** @throws NotSplittable */
function queryOf(request: QueryRequest): RangeQuery {
  const parameters = new URLSearchParams(request.search);
  const others = [...parameters].filter(([name]) => name !== 'query');
  const unknown = others.find(([name]) => !KNOWN.has(name));
  if (unknown) throw new NotSplittable(`parameter-${unknown[0]}`);
  const inAddress = parameters.get('query') ?? '';
  const inBody = request.body?.toString() ?? '';
  if (inAddress !== '' && inBody !== '') throw new NotSplittable('query-in-two-parts');
  const statement = inAddress === '' ? inBody : inAddress;
  const query = readBucketQuery(statement);
  const hints = statementHints(statement, CLICKHOUSE_SQL);
  const formatName = (query.format ?? parameters.get('default_format') ?? 'tsv').toLowerCase();
  const format = FORMATS.get(formatName);
  if (!format) throw new NotSplittable(`format-${formatName}`);
  const window = queryWindow(query, alignmentOf(hints, request));
  return {
    key: JSON.stringify([window.grid, formatName, others.sort(), textOf(query)]),
    text: statement,
    ...window,
    // A bucket's timestamp is its start.
    lookaheadMs: window.grid.stepMs,
    pinnedMs: undefined,
    points: STAMPED_ROWS,
    isRewritten: true,
    hints,
    contentType: format.contentType,
    toSubQuery: (steps) => subQueryFor(request, parameters, queryFor(query, window, steps)),
    parse: (body) => readResponse(body, format, window, rowBudget(query)),
    compare: () => 0,
    write: (frame, series) => {
      const rows = rowsOf(series, rowBudget(query));
      if (!rows) return undefined;
      const { limit } = query;
      return format.write(frame, rows.slice(0, limit), limit === undefined ? undefined : rows.length);
    },
  };
}

/** The most rows that are fetched or assembled in order to return the first `limit` of them. */
function rowBudget({ limit = Infinity }: BucketQuery): number {
  return Math.max(1000, 4 * limit);
}

/** `toDate(1700000000)`, which dashboards use to select days. */
const DATE_OF_SECONDS = /\btoDate\((\d{9,10})\)/gi;
/** A day begins at a multiple of this in every time zone. */
const ZONE_SECONDS = 900;

/** Returns the query text without its window. */
function textOf({ selection, source, others, grouping, limit }: BucketQuery): readonly unknown[] {
  const conditions = others.map((condition) =>
    condition.includes("'")
      ? condition
      : condition.replace(
          DATE_OF_SECONDS,
          (_, seconds) => `day:${String(Math.floor(Number(seconds) / ZONE_SECONDS))}`,
        ),
  );
  return [selection, source, conditions, grouping, limit];
}

/**
 * The client's own conditions are kept, because they match every row of a whole bucket. The exception is a first bucket
 * that begins before them.
 */
function queryFor(
  query: BucketQuery,
  { grid, steps, isRealigned, isWidened }: QueryWindow,
  { from, to }: StepRange,
): string {
  const { bucket, bucketName, selection, source, where, others, grouping, format } = query;
  const seconds = {
    date: `toUnixTimestamp(${bucketName})`,
    s: `toUInt32(${bucketName})`,
    ms: `toUInt32(intDiv(${bucketName}, 1000))`,
  };
  const conditions = (isWidened ? others : [where]).map((condition) => `(${condition})`);
  if (isRealigned || from > steps.from) conditions.push(`${bucket.column} >= ${dateOf(timeOf(grid, from))}`);
  if (isRealigned || to < steps.to) conditions.push(`${bucket.column} < ${dateOf(timeOf(grid, to + 1))}`);
  const limit = query.limit === undefined ? '' : ` LIMIT ${String(rowBudget(query) + 1)}`;
  const text = `${selection}, ${seconds[bucket.unit]} AS ${STAMP} FROM ${source} WHERE ${conditions.join(' AND ')} ${grouping}${limit}`;
  return format === undefined ? text : `${text} FORMAT ${format}`;
}

function dateOf(ms: number): string {
  return `toDateTime(${String(ms / 1000)})`;
}

function subQueryFor(
  { path, search, body }: QueryRequest,
  parameters: URLSearchParams,
  query: string,
): SubQuery {
  if (!parameters.get('query'))
    return { path: search === '' ? path : `${path}?${search}`, body: Buffer.from(query) };
  const requested = new URLSearchParams(parameters);
  requested.set('query', query);
  return { path: `${path}?${requested.toString()}`, body };
}

function readResponse(
  body: Buffer,
  format: ResponseFormat,
  { grid }: QueryWindow,
  budget: number,
): SeriesResponse {
  const text = body.toString();
  // String columns may contain arbitrary bytes.
  if (!Buffer.from(text).equals(body)) throw new UncacheableResponse('no-text');
  const { frame, rows } = format.read(text);
  if (rows.length > budget) throw new UncacheableResponse(ROW_BUDGET);
  // Hourly buckets are shifted if the server's time zone is not a whole number of hours from UTC.
  if (rows.some(({ seconds }) => (Number(seconds) * 1000) % grid.stepMs !== 0))
    throw new UncacheableResponse('buckets-of-another-time-zone');
  return { frame, series: seriesOf(rows) };
}
