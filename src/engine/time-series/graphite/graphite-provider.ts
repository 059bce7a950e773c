import type { Provider, RangeQuery, SubQuery } from '../provider.js';
import type { QueryRequest } from '../query/database-request.js';
import { intervalQueries, intervalOf } from './archive-interval.js';
import {
  compareRenderSeries,
  GRAPHITE_POINTS,
  readRenderResponse,
  writeRenderResponse,
} from './render-response.js';
import { readRenderRequest, type RenderRequest } from './render-request.js';
import { parametersFor, renderWindow, type RenderWindow } from './render-window.js';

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
