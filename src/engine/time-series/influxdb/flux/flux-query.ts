import type { RangeQuery } from '../../provider.js';
import type { QueryRequest } from '../../query/database-request.js';
import { alignmentOf, statementHints } from '../../query/query-hints.js';
import { type StepRange, timeOf } from '../../step-grid.js';
import { boundsFor, type InfluxWindow, windowOf } from '../influx-window.js';
import { fluxSubQuery, readFluxRequest } from './flux-request.js';
import { FLUX, readScript } from './flux-script.js';
import { FLUX_POINTS } from './flux-table.js';
import { printMoment } from './flux-time.js';
import { readFluxResponse } from './read-flux-response.js';
import { writeFluxResponse } from './write-flux-response.js';

/**
 * A request for `/api/v2/query`.
 * @throws NotSplittable
 */
export function fluxQueryOf(request: QueryRequest): RangeQuery {
  const { script: text, annotations } = readFluxRequest(request);
  const script = readScript(text, request.requestedAtMs);
  const { before, after, empty } = script;
  const hints = statementHints(text, FLUX);
  const window = windowOf([script], { nowMs: request.requestedAtMs, alignment: alignmentOf(hints, request) });
  return {
    key: JSON.stringify([request.search, before, after]),
    text,
    ...window,
    lookaheadMs: window.grid.stepMs,
    pinnedMs: undefined,
    points: FLUX_POINTS,
    contentType: 'text/csv; charset=utf-8',
    isRewritten: true,
    hints,
    toSubQuery: (steps) => {
      const { start, stop } = rangeFor(window, steps);
      return fluxSubQuery(request, `${before}range(start: ${start}, stop: ${stop})${after}`);
    },
    parse: (body, steps) => readFluxResponse(body, { starts: startsOf(window, steps), empty }),
    compare: (metric, other) => (metric < other ? -1 : 1),
    write: (_frame, series) =>
      writeFluxResponse(series, {
        ...rangeFor(window, window.steps),
        starts: startsOf(window, window.steps),
        empty,
        annotations,
      }),
  };
}

function rangeFor(window: InfluxWindow, steps: StepRange): { readonly start: string; readonly stop: string } {
  const { lower, upper } = boundsFor(window, steps);
  return { start: printMoment(lower), stop: printMoment(upper + 1n) };
}

function startsOf(window: InfluxWindow, { from, to }: StepRange): ReadonlyMap<string, number> {
  const starts = new Map<string, number>();
  for (let step = from; step <= to; step++)
    starts.set(
      printMoment(boundsFor(window, { from: step, to: step }).upper + 1n),
      timeOf(window.grid, step),
    );
  return starts;
}
