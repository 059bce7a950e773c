import type { Provider, RangeQuery, Reading, SubQuery } from '../provider.js';
import type { QueryRequest } from '../query/database-request.js';
import { alignmentOf, statementHints } from '../query/query-hints.js';
import { timeOf, type StepGrid, type StepRange } from '../step-grid.js';
import { TextMemo } from '../text-memo.js';
import { compareLabels } from './compare-labels.js';
import { readMatrix } from './matrix.js';
import { objectQuery } from './object-request.js';
import { PROMETHEUS_POINTS } from './points.js';
import { PROMQL } from './promql-words.js';
import { addWarning, joinFrames } from './query-annotations.js';
import { readRangeRequest, sizeOfRange, type RangeRequest } from './range-request.js';
import { windowDependence, type WindowDependence } from './window-dependence.js';
import { writeMatrix } from './write-matrix.js';

const ENDPOINT =
  /\/api\/v1\/(query_range|query|series|labels|label\/[^/]+\/values|metadata|query_exemplars)$/;
const FORM = 'application/x-www-form-urlencoded';

/** Prometheus and everything with its API: VictoriaMetrics, Thanos, Mimir. */
export const PROMETHEUS: Provider = {
  isTimeless: true,
  concerns: (method, path) => (method === 'GET' || method === 'POST') && ENDPOINT.test(path),
  read: (request) => {
    if (request.method === 'POST' && !request.contentType.startsWith(FORM))
      return { type: 'backend', reason: 'content-type' };
    const parameters = parametersOf(request);
    const [, endpoint = ''] = ENDPOINT.exec(request.path) ?? [];
    return endpoint === 'query_range'
      ? readRange(request, parameters)
      : { type: 'object', seriesQuery: objectQuery(endpoint, parameters) };
  },
  describeProblem: (message) => ({ status: 'error', errorType: 'bad_data', error: message }),
};

function readRange(request: QueryRequest, parameters: URLSearchParams): Reading {
  const query = parameters.get('query') ?? '';
  const dependence = dependences.get(query, windowDependence);
  const hints = dependence.splittable ? statementHints(query, PROMQL) : {};
  const range = readRangeRequest(parameters, alignmentOf(hints, request));
  const size = sizeOfRange(parameters);
  if (typeof range === 'string') return { type: 'backend', reason: range, size };
  return dependence.splittable
    ? { type: 'range', seriesQuery: { ...queryOf(request, range, dependence), hints } }
    : { type: 'backend', reason: dependence.reason, size };
}

/** A dashboard repeats the same queries with different windows. */
const dependences = new TextMemo<WindowDependence>(1024);

function queryOf(
  request: QueryRequest,
  { grid, steps, query, others, isRealigned }: RangeRequest,
  { lookaheadMs, pinnedMs }: Extract<WindowDependence, { splittable: true }>,
): RangeQuery {
  return {
    key: JSON.stringify([query, grid, others]),
    text: query,
    grid,
    steps,
    lookaheadMs,
    pinnedMs,
    isRewritten: isRealigned,
    points: PROMETHEUS_POINTS,
    toSubQuery: (missing) => subQueryFor(request, grid, missing),
    parse: readMatrix,
    compare: compareLabels,
    write: writeMatrix,
    joinFrames,
    warn: addWarning,
  };
}

/** Combines the form and URL parameters. As in Prometheus, form parameters come first. */
function parametersOf({ search, body }: QueryRequest): URLSearchParams {
  const address = new URLSearchParams(search);
  if (!body) return address;
  const parameters = new URLSearchParams(body.toString());
  for (const [name, value] of address) parameters.append(name, value);
  return parameters;
}

/**
 * Repeats the client's request with another window prepended, because Prometheus uses the first value of a parameter.
 */
function subQueryFor({ path, search, body }: QueryRequest, grid: StepGrid, steps: StepRange): SubQuery {
  const window = `start=${secondsOf(timeOf(grid, steps.from))}&end=${secondsOf(timeOf(grid, steps.to))}&step=${secondsOf(grid.stepMs)}`;
  if (!body) return { path: `${path}?${window}&${withoutWindow(search)}`, body: undefined };
  const form = Buffer.from(`${window}&${withoutWindow(body.toString())}`);
  return { path: search === '' ? path : `${path}?${search}`, body: form };
}

function withoutWindow(form: string): string {
  return form
    .split('&')
    .filter((pair) => !/^(?:start|end|step)=/.test(pair))
    .join('&');
}

/** Prometheus accepts fractional seconds, which represent ms exactly. */
function secondsOf(ms: number): string {
  return String(ms / 1000);
}
