/**
 * The timestamps of a range query: `phaseMs`, counted from the epoch, and every `stepMs` after it. The phase
 * is preserved, so clients get exactly the timestamps that they requested. A timestamp is identified by its
 * index on the grid.
 */
export interface StepGrid {
  readonly stepMs: number;
  /** From 0 to `stepMs - 1`. */
  readonly phaseMs: number;
}

/** Steps from `from` to `to`, both included. */
export interface StepRange {
  readonly from: number;
  readonly to: number;
}

export function gridOf(startMs: number, stepMs: number): StepGrid {
  return { stepMs, phaseMs: ((startMs % stepMs) + stepMs) % stepMs };
}

export function timeOf({ stepMs, phaseMs }: StepGrid, step: number): number {
  return step * stepMs + phaseMs;
}

/** The last step that is not after a time. */
export function stepAt({ stepMs, phaseMs }: StepGrid, timeMs: number): number {
  return Math.floor((timeMs - phaseMs) / stepMs);
}

/** Returns the intersection of two ranges. If it is empty, `to` is before `from`. */
export function overlapOf(range: StepRange, other: StepRange): StepRange {
  return { from: Math.max(range.from, other.from), to: Math.min(range.to, other.to) };
}

export function lengthOf({ from, to }: StepRange): number {
  return to - from + 1;
}

/** Returns the parts of `wanted` that no range in `held` covers. `held` must be sorted and must not overlap. */
export function missingRanges(wanted: StepRange, held: readonly StepRange[]): readonly StepRange[] {
  const missing: StepRange[] = [];
  let next = wanted.from;
  for (const { from, to } of held) {
    if (from > next) missing.push({ from: next, to: Math.min(from - 1, wanted.to) });
    next = Math.max(next, to + 1);
    if (next > wanted.to) return missing;
  }
  return [...missing, { from: next, to: wanted.to }];
}

/** Merges the ranges with the smallest gaps between them until at most `most` are left. */
export function fewerRanges(ranges: readonly StepRange[], most: number): readonly StepRange[] {
  const fewer = [...ranges];
  while (fewer.length > most) {
    const gaps = fewer.slice(1).map(({ from }, index) => from - (fewer[index]?.to ?? from));
    const at = gaps.indexOf(Math.min(...gaps));
    const [first, second] = fewer.slice(at, at + 2);
    if (!first || !second) break;
    fewer.splice(at, 2, { from: first.from, to: second.to });
  }
  return fewer;
}

/** Returns the intersection of two ranges, or undefined if it is empty. */
export function commonSteps(one: StepRange, other: StepRange): StepRange | undefined {
  const common = overlapOf(one, other);
  return common.from <= common.to ? common : undefined;
}
