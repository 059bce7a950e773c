import type { QueryRequest } from '../query/database-request.js';
import { NotSplittable } from '../syntax/statement-tokens.js';
import { looksBack } from './graphite-target.js';
import { graphiteTime } from './graphite-time.js';

/** The parameters of a `render` request. Times are in seconds since 1970. */
export interface RenderRequest {
  readonly targets: readonly string[];
  readonly from: number;
  readonly until: number;
  readonly now: number;
  readonly maxDataPoints: number | undefined;
  /** A point may need the one before it. */
  readonly looksBack: boolean;
}

const FORM = 'application/x-www-form-urlencoded';
const KNOWN = new Set(['target', 'from', 'until', 'format', 'maxDataPoints', '_']);

/** @throws NotSplittable */
export function readRenderRequest(request: QueryRequest): RenderRequest {
  const parameters = readParameters(request);
  const targets = parameters.getAll('target');
  const now = Math.floor(request.requestedAtMs / 1000);
  const from = graphiteTime(parameters.get('from') ?? '-1d', now);
  const until = graphiteTime(parameters.get('until') ?? 'now', now);
  if (targets.length === 0 || from === undefined || until === undefined)
    throw new NotSplittable('parameters');
  if (from >= until || from >= now) throw new NotSplittable('window');
  const maxDataPoints = readMaxDataPoints(parameters.get('maxDataPoints'));
  return {
    targets,
    from,
    until: Math.min(until, now),
    now,
    maxDataPoints,
    looksBack: targets.map(looksBack).includes(true),
  };
}

function readParameters({ search, body, contentType }: QueryRequest): URLSearchParams {
  const form = body?.toString() ?? '';
  if (form !== '' && !contentType.startsWith(FORM)) throw new NotSplittable('content-type');
  const parameters = new URLSearchParams([...new URLSearchParams(search), ...new URLSearchParams(form)]);
  for (const name of parameters.keys()) {
    const isClear = name === 'target' || parameters.getAll(name).length === 1;
    if (!KNOWN.has(name) || !isClear) throw new NotSplittable(`parameter-${name}`);
  }
  if (parameters.get('format') !== 'json') throw new NotSplittable('format');
  return parameters;
}

function readMaxDataPoints(text: string | null): number | undefined {
  if (text === null) return undefined;
  // With a limit of 1, Graphite consolidates all points into one.
  if (!/^[1-9]\d{0,8}$/.test(text) || text === '1') throw new NotSplittable('parameter-maxDataPoints');
  return Number(text);
}
