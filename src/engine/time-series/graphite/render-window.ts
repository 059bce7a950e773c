import { NotSplittable } from '../syntax/statement-tokens.js';
import type { StepGrid, StepRange } from '../step-grid.js';
import type { RenderRequest } from './render-request.js';

/** The points of a response, each of which may consolidate several stored points. Times are in Unix seconds. */
export interface RenderWindow {
  readonly grid: StepGrid;
  readonly steps: StepRange;
  readonly whole: StepRange;
  /** The interval between two stored points. */
  readonly interval: number;
  /** The number of stored points that are consolidated into one. */
  readonly perPoint: number;
  /** The exclusive end of the stored points. */
  readonly end: number;
}

/** A query with more points is passed to the database uncached. */
const MAX_STEPS = 50_000;

/**
 * Graphite returns the stored points after `from` up to `until`. If they exceed `maxDataPoints`, it
 * consolidates several into one. The consolidated points are at multiples of their combined length, each
 * starts with the point before that time, and incomplete ones at the start are dropped.
 */
export function renderWindow(request: RenderRequest, interval: number): RenderWindow {
  const { from, until, maxDataPoints = Infinity, looksBack } = request;
  const first = after(from, interval);
  const end = after(until, interval);
  const count = (end - first) / interval;
  if (count < 1 || count > MAX_STEPS) throw new NotSplittable('window');
  const perPoint = count > maxDataPoints ? Math.ceil(count / maxDataPoints) : 1;
  const length = perPoint * interval;
  const steps =
    perPoint === 1
      ? { from: first / interval, to: end / interval - 1 }
      : { from: after(first, length) / length, to: Math.floor(end / length) };
  if (steps.to < steps.from) throw new NotSplittable('window');
  return {
    grid: { stepMs: length * 1000, phaseMs: 0 },
    steps,
    // The last step shows which series exist now, so it is always fetched.
    whole: { from: looksBack ? steps.from + 1 : steps.from, to: steps.to - 1 },
    interval,
    perPoint,
    end,
  };
}

/** The first multiple after a time. */
function after(seconds: number, length: number): number {
  return Math.floor(seconds / length) * length + length;
}

/**
 * The parameters of a request that includes the given points of a window. Undefined if only the whole window
 * includes them.
 */
export function parametersFor(
  { from: start, now, looksBack }: RenderRequest,
  { interval, perPoint, steps: all, end }: RenderWindow,
  steps: StepRange,
): Readonly<Record<string, number>> | undefined {
  const length = interval * perPoint;
  // The number of stored points must divide evenly, so that Graphite consolidates as many into one as in the client's
  // own response.
  const points = steps.to - steps.from + 3;
  const most = perPoint > 1 ? { maxDataPoints: points } : {};
  if (looksBack && steps.from === all.from) {
    // The first point must lack the same data as in the whole window, so the range is extended at the end
    // instead.
    const until = after(start, interval) + points * length - 1;
    return steps.to === all.to || until > now ? undefined : { from: start, until, now, ...most };
  }
  const last = steps.to * length + (perPoint === 1 ? interval : length - interval);
  const stop = steps.to === all.to ? end : last;
  const from = stop - points * length - 1;
  // The age of the first point determines which archive is read.
  const then = from + (now - start);
  return stop - 1 > then ? undefined : { from, until: stop - 1, now: then, ...most };
}
