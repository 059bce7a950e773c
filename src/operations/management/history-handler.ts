import type { TailFilter } from '../../shared/ir/tail.js';
import { parseDuration } from '../../shared/util/text/duration.js';
import type { ReplicaHistory } from './api/history.js';
import { compactJson, type Handler } from './management-server.js';
import { parseTailFilter, type TailFilterContext } from './parse-tail-filter.js';

export interface HistoryQuery {
  readonly filter: TailFilter;
  /** Both ends are included. */
  readonly sinceMs: number;
  readonly untilMs: number;
}

export interface HistorySource {
  now(): number;
  read(query: HistoryQuery): Promise<ReplicaHistory>;
}

/** `GET /trickster/history?since=12h&status=…`: the failed and slow requests of the past. */
export function historyHandler(source: HistorySource, context: TailFilterContext): Handler {
  return async ({ searchParams }) => {
    const query = parseHistoryQuery(searchParams, context, source.now());
    if ('problem' in query) return { status: 400, body: `${query.problem}\n` };
    return compactJson([await source.read(query)]);
  };
}

export function parseHistoryQuery(
  parameters: URLSearchParams,
  context: TailFilterContext,
  nowMs: number,
): HistoryQuery | { readonly problem: string } {
  const filter = parseTailFilter(parameters, context);
  if ('problem' in filter) return filter;
  const [since, until] = [parameters.get('since'), parameters.get('until')];
  const sinceMs = since === null ? 0 : parseTime(since, nowMs);
  const untilMs = until === null ? Infinity : parseTime(until, nowMs);
  if (sinceMs === undefined || untilMs === undefined)
    return {
      problem: `The ${sinceMs === undefined ? 'since' : 'until'} filter must be a duration, such as 12h, or a time with its zone, such as 2027-01-09T10:40Z.`,
    };
  return sinceMs > Math.min(untilMs, nowMs)
    ? { problem: 'The since filter must be in the past, and earlier than until.' }
    : { filter, sinceMs, untilMs };
}

/** The zone is required, because the user's may differ from the gateway's. */
const TIME = /^\d{4}-\d\d-\d\dT\d\d:\d\d(?::\d\d(?:\.\d+)?)?(?:Z|[+-]\d\d:\d\d)$/;

/** A duration counts back from now. */
function parseTime(text: string, nowMs: number): number | undefined {
  const atMs = TIME.test(text) ? Date.parse(text) : nowMs - (parseDuration(text) ?? NaN);
  return Number.isNaN(atMs) ? undefined : atMs;
}
