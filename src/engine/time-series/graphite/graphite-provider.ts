import type { PreliminaryQuery, Provider, RangeQuery, SubQuery } from '../provider.js';
import type { QueryRequest } from '../query/database-request.js';
import { NotSplittable } from '../syntax/statement-tokens.js';
import { sizeOfRender, wholeRender } from './render-outline.js';
import { readRenderRequest, type RenderRequest } from './render-request.js';
import {
  compareRenderSeries,
  GRAPHITE_POINTS,
  readRenderResponse,
  writeRenderResponse,
} from './render-response.js';
import { parametersFor, renderWindow, type RenderWindow } from './render-window.js';

/** The age of a window's start is rounded to this, so that a fixed window is not probed every second. */
const AGE_SECONDS = 60;
const HOUR = 3600;

/**
 * The age of the window's start decides which archive is read, and thus the interval between points. These
 * queries request one stored point at a slightly smaller age and one at a slightly greater age.
 *
 * A moving window starts earlier than its input. If that reaches another archive, Graphite shifts the points by an amount
 * that its response does not show, so the input must have the same interval.
 */
function intervalQueries(
  { targets: shown, movingInputs, from, until, now }: RenderRequest,
  toSubQuery: (parameters: URLSearchParams) => SubQuery,
): readonly PreliminaryQuery[] {
  const targets = [...shown, ...new Set(movingInputs)];
  const age = now - from;
  const ages = new Set([
    Math.floor(age / AGE_SECONDS) * AGE_SECONDS,
    Math.ceil(age / AGE_SECONDS) * AGE_SECONDS,
  ]);
  // At a full hour, series of different archives do not begin at the same time.
  const start = Math.floor((until - 1) / HOUR) * HOUR;
  return [...ages].map((seconds) => {
    const parameters = new URLSearchParams(targets.map((target): [string, string] => ['target', target]));
    parameters.set('format', 'raw');
    parameters.set('from', String(start));
    parameters.set('until', String(start + 1));
    parameters.set('now', String(start + Math.max(seconds, 1)));
    return {
      key: JSON.stringify(['interval', targets, seconds]),
      query: toSubQuery(parameters),
    };
  });
}

/** `name,start,end,interval|values`. */
const LINE = /,(\d{1,12}),\d{1,12},(\d{1,12})$/;

/**
 * The seconds between stored points, the same for all series.
 * @throws NotSplittable
 */
function intervalOf(responses: readonly Buffer[]): number {
  const lines = responses.flatMap((response) => response.toString().trim().split('\n'));
  const intervals = lines.map((line) => {
    const [, start, interval] = LINE.exec(line.slice(0, Math.max(0, line.lastIndexOf('|')))) ?? [];
    return Number(start) % HOUR === Number(interval) % HOUR ? Number(interval) : NaN;
  });
  const [first = NaN] = intervals;
  if (!(first > 0) || intervals.some((interval) => interval !== first)) throw new NotSplittable('archives');
  return first;
}

/** Graphite may serve a response from its own cache that is up to this old. */
const OWN_CACHE_MS = 60_000;

/** Handles Graphite's `render`. `find` and all other requests are left to the object cache. */
export const GRAPHITE: Provider = {
  concerns: (method, path) => (method === 'GET' || method === 'POST') && /\/render\/?$/.test(path),
  read: (request) => {
    const render = readRenderRequest(request);
    return {
      type: 'ahead',
      questions: intervalQueries(render, (parameters) => subQuery(request, parameters)),
      then: (responses) => ({
        type: 'range',
        seriesQuery: queryOf(request, render, renderWindow(render, intervalOf(responses))),
      }),
    };
  },
  sizeOf: sizeOfRender,
  asWhole: wholeRender,
};

function queryOf(request: QueryRequest, render: RenderRequest, window: RenderWindow): RangeQuery {
  const { grid, steps, interval, perPoint } = window;
  return {
    key: JSON.stringify([render.targets, interval, perPoint]),
    text: render.targets.join(', '),
    grid,
    steps,
    whole: window.whole,
    // A point in an older archive aggregates all data received up to the next point.
    lookaheadMs: 2 * grid.stepMs + OWN_CACHE_MS,
    pinnedMs: undefined,
    points: GRAPHITE_POINTS,
    toSubQuery: (missing) => {
      const { from, until, now, maxDataPoints } = render;
      const whole = { from, until, now, ...(maxDataPoints !== undefined && { maxDataPoints }) };
      const parameters = targetsOf(render);
      for (const [name, value] of Object.entries(parametersFor(render, window, missing) ?? whole))
        parameters.set(name, String(value));
      return subQuery(request, parameters);
    },
    parse: (body, requested) => ({
      frame: { head: '', tail: '' },
      series: readRenderResponse(body, requested, grid),
    }),
    compare: compareRenderSeries,
    write: (_frame, series) => writeRenderResponse(series, steps),
  };
}

function targetsOf({ targets }: RenderRequest): URLSearchParams {
  const parameters = targets.map((target): [string, string] => ['target', target]);
  return new URLSearchParams([...parameters, ['format', 'json']]);
}

/** Uses the same request form as the client. */
function subQuery({ path, body }: QueryRequest, parameters: URLSearchParams): SubQuery {
  return body
    ? { path, body: Buffer.from(parameters.toString()) }
    : { path: `${path}?${parameters.toString()}`, body: undefined };
}
