import type { StepAlignment } from '../../../shared/ir/cache-policy.js';
import { alignBuckets, type AlignedWindow } from '../store/bucket-ends.js';
import { NotSplittable } from '../syntax/statement-tokens.js';
import { stepAt, timeOf, type StepGrid } from '../step-grid.js';
import type { BucketQuery } from './bucket-query.js';
import type { TimeEnd } from './time-range.js';

/** The window of a query in buckets. */
export interface QueryWindow extends AlignedWindow {
  readonly grid: StepGrid;
}

/** A query with more buckets is passed to the database uncached. */
const MAX_STEPS = 50_000;

/** @throws NotSplittable */
export function queryWindow(
  { ends, bucket: { seconds } }: Pick<BucketQuery, 'ends' | 'bucket'>,
  alignment: StepAlignment,
): QueryWindow {
  const from = latest(ends.filter(({ side }) => side === 'from'));
  const to = earliest(ends.filter(({ side }) => side === 'to'));
  if (!from || !to) throw new NotSplittable('no-window');
  const grid = { stepMs: seconds * 1000, phaseMs: 0 };
  const steps = { from: stepAt(grid, from.ms), to: stepAt(grid, to.isIncluded ? to.ms : to.ms - 1) };
  if (steps.to < steps.from || steps.to - steps.from >= MAX_STEPS) throw new NotSplittable('window');
  // A column may have sub-second precision, so only an exclusive end proves that a whole bucket is included.
  const whole = {
    from: from.isIncluded && from.ms <= timeOf(grid, steps.from) ? steps.from : steps.from + 1,
    to: !to.isIncluded && to.ms >= timeOf(grid, steps.to + 1) ? steps.to : steps.to - 1,
  };
  const aligned = alignBuckets({ steps, whole }, alignment);
  if (aligned.steps.to < aligned.steps.from) throw new NotSplittable('window');
  return { grid, ...aligned };
}

function latest(ends: readonly TimeEnd[]): TimeEnd | undefined {
  const ms = Math.max(...ends.map((end) => end.ms));
  const last = ends.filter((end) => end.ms === ms);
  return last.find(({ isIncluded }) => !isIncluded) ?? last[0];
}

function earliest(ends: readonly TimeEnd[]): TimeEnd | undefined {
  const ms = Math.min(...ends.map((end) => end.ms));
  const first = ends.filter((end) => end.ms === ms);
  return first.find(({ isIncluded }) => !isIncluded) ?? first[0];
}
