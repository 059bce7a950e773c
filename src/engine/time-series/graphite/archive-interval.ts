import type { PreliminaryQuery, SubQuery } from '../provider.js';
import { NotSplittable } from '../syntax/statement-tokens.js';
import type { RenderRequest } from './render-request.js';

/** The age of a window's start is rounded to this, so that a fixed window is not probed every second. */
const AGE_SECONDS = 60;
const HOUR = 3600;

/**
 * The age of the window's start decides which archive is read, and thus the interval between points. These
 * queries request one stored point at a slightly smaller age and one at a slightly greater age.
 */
export function intervalQueries(
  { targets, from, until, now }: RenderRequest,
  toSubQuery: (parameters: URLSearchParams) => SubQuery,
): readonly PreliminaryQuery[] {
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
export function intervalOf(responses: readonly Buffer[]): number {
  const lines = responses.flatMap((response) => response.toString().trim().split('\n'));
  const intervals = lines.map((line) => {
    const [, start, interval] = LINE.exec(line.slice(0, Math.max(0, line.lastIndexOf('|')))) ?? [];
    return Number(start) % HOUR === Number(interval) % HOUR ? Number(interval) : NaN;
  });
  const [first = NaN] = intervals;
  if (!(first > 0) || intervals.some((interval) => interval !== first)) throw new NotSplittable('archives');
  return first;
}
