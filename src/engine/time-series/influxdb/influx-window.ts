import type { StepAlignment } from '../../../shared/ir/cache-policy.js';
import { alignBuckets, type AlignedWindow } from '../store/bucket-ends.js';
import { gridOf, stepAt, timeOf, type StepGrid, type StepRange } from '../step-grid.js';
import { NotSplittable } from '../syntax/statement-tokens.js';
import type { BucketStatement } from './influxql-statement.js';
import type { TimeBounds } from './influxql-time.js';

type Buckets = Pick<BucketStatement, 'bounds' | 'intervalMs' | 'offsetMs'>;

/** The window of all statements of a query, in buckets and in ns since 1970. */
export interface InfluxWindow extends AlignedWindow {
  readonly grid: StepGrid;
  readonly lower: bigint;
  readonly upper: bigint;
}

/** A query with more buckets is passed to the backend uncached. */
const MAX_STEPS = 50_000;
const NS_PER_MS = 1_000_000n;

interface WindowOptions {
  /** The end of a window that has no upper bound. */
  readonly nowMs: number;
  readonly alignment: StepAlignment;
}

/** @throws NotSplittable */
export function windowOf(statements: readonly Buckets[], { nowMs, alignment }: WindowOptions): InfluxWindow {
  const [first, ...others] = statements.map((statement) => ownWindow(statement, nowMs));
  if (!first) throw new NotSplittable('query-not-understood');
  // A dashboard uses the same window in all statements.
  if (others.some((other) => !isSame(first, other))) throw new NotSplittable('several-windows');
  return align(first, alignment);
}

function align(window: OwnWindow, alignment: StepAlignment): InfluxWindow {
  const aligned = alignBuckets(window, alignment);
  const { steps, whole } = aligned;
  if (steps.to < steps.from) throw new NotSplittable('window');
  const lower = whole.from > steps.from ? window.lower : startOf(window.grid, steps.from);
  const upper = whole.to < steps.to ? window.upper : endOf(window.grid, steps.to);
  return { grid: window.grid, lower, upper, ...aligned };
}

type OwnWindow = Omit<InfluxWindow, 'isRealigned' | 'isWidened'>;

function ownWindow({ bounds, intervalMs, offsetMs }: Buckets, nowMs: number): OwnWindow {
  const { lower, upper = BigInt(nowMs) * NS_PER_MS } = bounds;
  if (lower === undefined || lower < 0n) throw new NotSplittable('no-window');
  if (upper < lower) throw new NotSplittable('window');
  const grid = gridOf(offsetMs, intervalMs);
  const steps = { from: stepAt(grid, msOf(lower)), to: stepAt(grid, msOf(upper)) };
  if (steps.to - steps.from >= MAX_STEPS) throw new NotSplittable('window');
  const whole = {
    from: lower <= startOf(grid, steps.from) ? steps.from : steps.from + 1,
    to: upper >= endOf(grid, steps.to) ? steps.to : steps.to - 1,
  };
  return { grid, steps, whole, lower, upper };
}

function isSame(window: OwnWindow, { grid, lower, upper }: OwnWindow): boolean {
  return (
    window.lower === lower &&
    window.upper === upper &&
    window.grid.stepMs === grid.stepMs &&
    window.grid.phaseMs === grid.phaseMs
  );
}

function msOf(ns: bigint): number {
  return Number(ns / NS_PER_MS);
}

function startOf(grid: StepGrid, step: number): bigint {
  return BigInt(timeOf(grid, step)) * NS_PER_MS;
}

/** The last moment of a bucket. */
function endOf(grid: StepGrid, step: number): bigint {
  return startOf(grid, step + 1) - 1n;
}

/** Returns the inclusive bounds of some steps of a window. At the ends of the window, its own bounds are used. */
export function boundsFor(
  { grid, lower, upper }: InfluxWindow,
  { from, to }: StepRange,
): Required<TimeBounds> {
  const start = startOf(grid, from);
  const end = endOf(grid, to);
  return { lower: start > lower ? start : lower, upper: end < upper ? end : upper };
}
