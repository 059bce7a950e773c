import type { CachePolicy } from '../../../shared/ir/cache-policy.js';
import type { RangeQuery, Reading } from '../provider.js';
import { lengthOf } from '../step-grid.js';
import type { QuerySize } from './query-size.js';

export function hasLimits({ maxQueryRangeMs = 0, maxQueryPoints = 0 }: CachePolicy): boolean {
  return maxQueryRangeMs > 0 || maxQueryPoints > 0;
}

/**
 * Describes the policy limit that a query exceeds, or returns undefined if it is within the limits.
 * @param measure returns the size of a query that is not split.
 */
export function exceededLimit(
  policy: CachePolicy,
  reading: Reading | undefined,
  measure: () => QuerySize | undefined,
): string | undefined {
  if (!hasLimits(policy)) return undefined;
  if (reading?.type !== 'range') {
    const size = measure();
    return size && problemOf(size, policy);
  }
  const size = sizeOfSteps(reading.seriesQuery);
  if (problemOf(size, policy) === undefined) return undefined;
  return problemOf(narrowed(size, reading.seriesQuery.grid.stepMs, measure()), policy);
}

/** The first bucket may begin up to one step before the window, so the range as it was written can be that much shorter. */
function narrowed(size: QuerySize, stepMs: number, written: QuerySize | undefined): QuerySize {
  if (!written || written.isUnbounded === true) return size;
  const writtenMs = Math.max(written.rangeMs, written.atMostMs ?? 0);
  return writtenMs > size.rangeMs - stepMs ? { ...size, rangeMs: Math.min(size.rangeMs, writtenMs) } : size;
}

function problemOf(
  { rangeMs, points, ...size }: QuerySize,
  { maxQueryRangeMs = 0, maxQueryPoints = 0, rejectsUnknownRange }: CachePolicy,
): string | undefined {
  const allowed = `at most ${String(maxQueryRangeMs / 1000)}s are allowed`;
  if (maxQueryRangeMs > 0 && rangeMs > maxQueryRangeMs)
    return `the query covers ${String(rangeMs / 1000)}s, ${allowed}`;
  if (maxQueryRangeMs > 0 && rejectsUnknownRange && mayExceed(size, maxQueryRangeMs))
    return `the time range of the query is missing or cannot be read, ${allowed}`;
  if (maxQueryPoints > 0 && points > maxQueryPoints)
    return `the query has ${String(points)} steps, at most ${String(maxQueryPoints)} are allowed`;
  return undefined;
}

function mayExceed({ isUnbounded, atMostMs = 0 }: Partial<QuerySize>, rangeMs: number): boolean {
  return isUnbounded === true || atMostMs > rangeMs;
}

function sizeOfSteps({ steps, grid, leadingSteps = 0 }: RangeQuery): QuerySize {
  const points = lengthOf(steps) - leadingSteps;
  return { points, rangeMs: (points - 1) * grid.stepMs };
}
