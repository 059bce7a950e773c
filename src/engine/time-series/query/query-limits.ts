import type { CachePolicy } from '../../../shared/ir/cache-policy.js';
import type { Reading } from '../provider.js';
import { lengthOf } from '../step-grid.js';
import type { QuerySize } from './query-size.js';

/** Describes the policy limit that a query exceeds, or returns undefined if it is within the limits. */
export function exceededLimit(reading: Reading, policy: CachePolicy): string | undefined {
  const { maxQueryRangeMs = 0, maxQueryPoints = 0 } = policy;
  if (maxQueryRangeMs === 0 && maxQueryPoints === 0) return undefined;
  const size = sizeOf(reading);
  if (!size) return undefined;
  const { rangeMs, points } = size;
  if (maxQueryRangeMs > 0 && rangeMs > maxQueryRangeMs)
    return `the query covers ${String(rangeMs / 1000)}s, at most ${String(maxQueryRangeMs / 1000)}s are allowed`;
  if (maxQueryPoints > 0 && points > maxQueryPoints)
    return `the query has ${String(points)} steps, at most ${String(maxQueryPoints)} are allowed`;
  return undefined;
}

function sizeOf(reading: Reading): QuerySize | undefined {
  if (reading.type === 'backend') return reading.size;
  if (reading.type !== 'range') return undefined;
  const { steps, grid } = reading.seriesQuery;
  const points = lengthOf(steps);
  return { points, rangeMs: (points - 1) * grid.stepMs };
}
