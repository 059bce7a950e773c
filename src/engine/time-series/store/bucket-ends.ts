import type { StepAlignment } from '../../../shared/ir/cache-policy.js';
import type { StepRange } from '../step-grid.js';

/** How the buckets that a window covers only partly are handled. */
interface BucketEnds {
  /** With `whole`, the first bucket has all of its data, including the part before the window. */
  readonly start: 'cut' | 'whole' | 'dropped';
  readonly end: 'cut' | 'dropped';
}

const ENDS: Readonly<Record<StepAlignment, BucketEnds>> = {
  truncate: { start: 'whole', end: 'dropped' },
  drop: { start: 'dropped', end: 'dropped' },
  partial: { start: 'cut', end: 'cut' },
  partial_start: { start: 'cut', end: 'dropped' },
  partial_end: { start: 'dropped', end: 'cut' },
  off: { start: 'cut', end: 'cut' },
};

/** The buckets of a window, and the subset that it covers completely. */
export interface BucketWindow {
  readonly steps: StepRange;
  readonly whole: StepRange;
}

export interface AlignedWindow extends BucketWindow {
  /** Its ends differ from the requested ones. */
  readonly isRealigned: boolean;
  /** The window starts earlier than requested. */
  readonly isWidened: boolean;
}

/** The result is empty (`to` before `from`) if the window has no whole bucket and partial ones are dropped. */
export function alignBuckets({ steps, whole }: BucketWindow, alignment: StepAlignment): AlignedWindow {
  const { start, end } = ENDS[alignment];
  const from = start === 'dropped' ? whole.from : steps.from;
  const to = end === 'dropped' ? whole.to : steps.to;
  const isWidened = start === 'whole' && whole.from > from;
  return {
    steps: { from, to },
    whole: { from: isWidened ? from : whole.from, to: whole.to },
    isRealigned: from !== steps.from || to !== steps.to || isWidened,
    isWidened,
  };
}
