import type { JoinedSeries, Provider, RangeQuery } from '../provider.js';
import type { QueryRequest } from '../query/database-request.js';
import { alignmentOf, statementHints } from '../query/query-hints.js';
import { NotSplittable } from '../syntax/statement-tokens.js';
import { lengthOf, type StepRange } from '../step-grid.js';
import { fluxQueryOf } from './flux/flux-query.js';
import { readInfluxResponse } from './influx-response.js';
import { InfluxForm } from './influx-form.js';
import { emptyCells, fillRows, influxPoints, requireFillable } from './influx-rows.js';
import { timeTextOf, type TimeText } from './influx-time.js';
import { boundsFor, windowOf, type InfluxWindow } from './influx-window.js';
import { compareInfluxSeries, statementOf, writeInfluxResponse } from './influx-write.js';
import { INFLUXQL } from './influxql-tokens.js';
import { readStatements, type BucketStatement } from './influxql-statement.js';

const isFlux = (path: string): boolean => path.endsWith('/api/v2/query');

/** Supports InfluxQL through the InfluxDB v1 API, which later versions also offer, and Flux. */
export const INFLUXDB: Provider = {
  concerns: (method, path) =>
    path.endsWith('/query') && (method === 'POST' || (method === 'GET' && !isFlux(path))),
  read: (request) => ({
    type: 'range',
    seriesQuery: isFlux(request.path) ? fluxQueryOf(request) : queryOf(request),
  }),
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
    toSubQuery: (steps) => form.toSubQuery(statements.map((statement) => subQueryFor(statement, window, steps)).join(';')),
    parse: (body) => {
      const response = readInfluxResponse(body, statements.length);
      for (const { metric, points: rows } of response.series)
        requireFillable(rows, empty[statementOf(metric)]);
      return response;
    },
    compare: compareInfluxSeries,
    write: (frame, series) =>
      exceedsFillLimit(series, window.steps, empty)
        ? undefined
        : writeInfluxResponse(frame, series, {
            statements: statements.length,
            rowsOf: ({ metric, chunks }) => {
              const [statement, cells] = [statements[statementOf(metric)], empty[statementOf(metric)]];
              return statement && cells
                ? fillRows(chunks, { ...window, times, statement, empty: cells })
                : chunks;
            },
          }),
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
