import { compareLabels } from '../prometheus/compare-labels.js';
import type { JoinedSeries, Provider, RangeQuery, SubQuery } from '../provider.js';
import type { QueryRequest } from '../query/database-request.js';
import { alignmentOf, statementHints } from '../query/query-hints.js';
import { type SeriesFrame, UncacheableResponse } from '../series.js';
import { lengthOf, type StepRange } from '../step-grid.js';
import { NotSplittable } from '../syntax/statement-tokens.js';
import { fluxQueryOf } from './flux/flux-query.js';
import { sizeOfFlux, wholeFlux } from './flux/flux-outline.js';
import { readInfluxResponse, ROW_SEPARATOR } from './influx-response.js';
import { columnsWithValues, emptyCells, fillRows, influxPoints, isFillable } from './influx-rows.js';
import { type TimeText, timeTextOf } from './influx-time.js';
import { boundsFor, type InfluxWindow, windowOf } from './influx-window.js';
import { sizeOfInfluxql, wholeInfluxql } from './influxql-outline.js';
import { type BucketStatement, readStatements } from './influxql-statement.js';
import { INFLUXQL } from './influxql-tokens.js';

const FORM = 'application/x-www-form-urlencoded';

/** The parameters of a request. As in InfluxDB, form parameters take precedence over URL parameters. */
class InfluxForm {
  readonly #request: QueryRequest;
  readonly #address: URLSearchParams;
  readonly #form: URLSearchParams | undefined;

  constructor(request: QueryRequest) {
    this.#request = request;
    this.#address = new URLSearchParams(request.search);
    this.#form = request.body && new URLSearchParams(request.body.toString());
  }

  /** A body that is not a form cannot be interpreted here. */
  get isReadable(): boolean {
    return !this.#form || this.#request.contentType.startsWith(FORM);
  }

  get(name: string): string {
    return this.#form?.get(name) ?? this.#address.get(name) ?? '';
  }

  /** Every parameter but the query and empty bound parameters, sorted. */
  get others(): readonly (readonly [name: string, value: string])[] {
    return [...(this.#form ?? []), ...this.#address]
      .filter(([name, value]) => name !== 'q' && !(name === 'params' && value === '{}'))
      .sort(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0));
  }

  /** The same request with another query. */
  toSubQuery(query: string): SubQuery {
    const { path } = this.#request;
    const isInForm = this.#form?.has('q') === true;
    const [address, form] = [new URLSearchParams(this.#address), new URLSearchParams(this.#form)];
    address.delete('q');
    (isInForm ? form : address).set('q', query);
    return {
      path: address.size > 0 ? `${path}?${address.toString()}` : path,
      body: this.#form && Buffer.from(form.toString()),
    };
  }
}

const isFlux = (path: string): boolean => path.endsWith('/api/v2/query');

/** Supports InfluxQL through the InfluxDB v1 API, which later versions also offer, and Flux. */
export const INFLUXDB: Provider = {
  concerns: (method, path) =>
    path.endsWith('/query') && (method === 'POST' || (method === 'GET' && !isFlux(path))),
  read: (request) => ({
    type: 'range',
    seriesQuery: isFlux(request.path) ? fluxQueryOf(request) : queryOf(request),
  }),
  sizeOf: (request) => (isFlux(request.path) ? sizeOfFlux(request) : sizeOfInfluxql(request)),
  asWhole: (request) => (isFlux(request.path) ? wholeFlux(request) : wholeInfluxql(request)),
};

/** The supported parameters. Others may select another kind of response. */
const KNOWN = new Set(['db', 'rp', 'epoch', 'u', 'p']);

/** @throws NotSplittable */
function queryOf(request: QueryRequest): RangeQuery {
  const form = new InfluxForm(request);
  if (!form.isReadable) throw new NotSplittable('content-type');
  const unknown = form.others.find(([name, value]) => !KNOWN.has(name) && value !== '' && value !== 'false');
  if (unknown) throw new NotSplittable(`parameter-${unknown[0]}`);
  const statements = readStatements(form.get('q'), request.requestedAtMs);
  const hints = statementHints(form.get('q'), INFLUXQL);
  const window = windowOf(statements, {
    nowMs: request.requestedAtMs,
    alignment: alignmentOf(hints, request),
  });
  const times = timesOf(form.get('epoch'), window, statements);
  const points = influxPoints(times);
  const empty = statements.map(emptyCells);
  return {
    key: JSON.stringify([window.grid, form.others, statements.map((statement) => textOf(statement))]),
    text: form.get('q'),
    ...window,
    // A bucket's timestamp is its start.
    lookaheadMs: window.grid.stepMs,
    pinnedMs: undefined,
    points,
    isRewritten: window.isRealigned || empty.some((cells) => cells !== undefined),
    hints,
    toSubQuery: (steps) =>
      form.toSubQuery(statements.map((statement) => subQueryFor(statement, window, steps)).join(';')),
    parse: (body) => {
      const response = readInfluxResponse(body, statements.length);
      for (const { metric, points: rows } of response.series)
        if (!isFillable(rows, empty[statementOf(metric)]))
          throw new UncacheableResponse('texts-among-numbers');
      return response;
    },
    compare: compareInfluxSeries,
    write: (frame, series) => {
      const usedColumns = usedColumnsOf(series);
      return exceedsFillLimit(series, window.steps, empty)
        ? undefined
        : writeInfluxResponse(frame, series, {
            statements: statements.length,
            rowsOf: ({ metric, chunks }) => {
              const [statement, cells] = [statements[statementOf(metric)], empty[statementOf(metric)]];
              return statement && cells
                ? fillRows(chunks, {
                    ...window,
                    times,
                    statement,
                    empty: cells,
                    usedColumns: () => usedColumns(metric),
                  })
                : chunks;
            },
          });
    },
  };
}

/** Returns a lookup of the columns that have a value in the measurement of a series. Its series have the same field types. */
function usedColumnsOf(series: readonly JoinedSeries[]): (metric: string) => ReadonlySet<number> {
  const measurementOf = (metric: string): string => metric.split(',"tags":{', 1)[0] ?? metric;
  let columns: ReadonlyMap<string, ReadonlySet<number>> | undefined;
  return (metric) => {
    columns ??= new Map(
      [...Map.groupBy(series, (one) => measurementOf(one.metric))].map(([name, all]) => [
        name,
        columnsWithValues(all.flatMap(({ chunks }) => chunks)),
      ]),
    );
    return columns.get(measurementOf(metric)) ?? new Set();
  };
}

/** A sparse response grows to one row for each series and bucket. */
const MAX_FILLED_ROWS = 1_000_000;

function exceedsFillLimit(
  series: readonly JoinedSeries[],
  steps: StepRange,
  empty: readonly unknown[],
): boolean {
  const filled = series.filter(({ metric }) => empty[statementOf(metric)] !== undefined);
  return filled.length * lengthOf(steps) > MAX_FILLED_ROWS;
}

function timesOf(epoch: string, { grid }: InfluxWindow, statements: readonly BucketStatement[]): TimeText {
  const times = timeTextOf(epoch);
  if (!times || grid.stepMs % times.unitMs !== 0 || grid.phaseMs % times.unitMs !== 0)
    throw new NotSplittable('epoch');
  if (epoch === '' && statements.some(({ zone }) => zone !== '')) throw new NotSplittable('time-zone');
  return times;
}

/** Returns the statement text without its window. */
function textOf({ selection, conditions, groupBy, fill, zone }: BucketStatement): readonly unknown[] {
  return [selection, conditions, groupBy, fill, zone];
}

/** Empty buckets are not requested, because whether a series has a row depends on the whole window. */
function subQueryFor(statement: BucketStatement, window: InfluxWindow, steps: StepRange): string {
  const { selection, conditions, groupBy, zone } = statement;
  const { lower, upper } = boundsFor(window, steps);
  const where = [
    ...conditions.map((condition) => `(${condition})`),
    `time >= ${String(lower)} AND time <= ${String(upper)}`,
  ];
  return `${selection} WHERE ${where.join(' AND ')} ${groupBy} fill(none) ${zone}`.trim();
}

/** Parses `0{"name":"cpu",…`, which is the statement number followed by the text before the rows. */
function statementOf(metric: string): number {
  return Number(metric.slice(0, metric.indexOf('{')));
}

/** Orders by statement, measurement and tags. */
function compareInfluxSeries(metric: string, other: string): number {
  return statementOf(metric) - statementOf(other) || compareLabels(metric, other);
}

/** @param rowsOf the rows of a series as the response has them. */
function writeInfluxResponse(
  { tail }: SeriesFrame,
  series: readonly JoinedSeries[],
  {
    statements,
    rowsOf,
  }: { statements: number; rowsOf: (series: JoinedSeries) => readonly Buffer[] | undefined },
): readonly Buffer[] | undefined {
  const parts: Buffer[] = [Buffer.from('{"results":[')];
  const byStatement = Map.groupBy(series, ({ metric }) => statementOf(metric));
  for (let statement = 0; statement < statements; statement++) {
    const own = byStatement.get(statement) ?? [];
    parts.push(Buffer.from(`${statement > 0 ? ',' : ''}{"statement_id":${String(statement)}`));
    for (const [index, one] of own.entries()) {
      const head = one.metric.slice(one.metric.indexOf('{'));
      parts.push(Buffer.from(`${index > 0 ? ',' : ',"series":['}${head},"values":[[`));
      const rows = rowsOf(one);
      if (!rows) return undefined;
      for (const [at, chunk] of rows.entries()) parts.push(...(at > 0 ? [ROW_SEPARATOR, chunk] : [chunk]));
      parts.push(Buffer.from(']]}'));
    }
    parts.push(Buffer.from(own.length > 0 ? ']}' : '}'));
  }
  parts.push(Buffer.from(`]}${tail}`));
  return parts;
}
