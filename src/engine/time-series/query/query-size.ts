/** The size of a query, as far as it is known. */
export interface QuerySize {
  readonly rangeMs: number;
  /** 0 if the step is unknown. */
  readonly points: number;
  /** Some part of the query covers at most this, but has a time condition that cannot be read and may be narrower. */
  readonly atMostMs?: number;
  /** Some part of the query has no range that can be read, so it may cover more. */
  readonly isUnbounded?: boolean;
}

export const UNKNOWN_SIZE: QuerySize = { rangeMs: 0, points: 0, isUnbounded: true };

/** An end that is undefined or NaN could not be read. */
export function sizeBetween(fromMs = NaN, toMs = NaN, stepMs = 0): QuerySize {
  if (Number.isNaN(toMs - fromMs)) return UNKNOWN_SIZE;
  const rangeMs = Math.max(0, toMs - fromMs);
  return { rangeMs, points: stepMs > 0 ? Math.floor(rangeMs / stepMs) + 1 : 0 };
}

/** The size of a query that consists of several. */
export function largestSize(sizes: readonly QuerySize[]): QuerySize {
  return {
    rangeMs: Math.max(0, ...sizes.map(({ rangeMs }) => rangeMs)),
    points: Math.max(0, ...sizes.map(({ points }) => points)),
    atMostMs: Math.max(0, ...sizes.map(({ atMostMs = 0 }) => atMostMs)),
    isUnbounded: sizes.some(({ isUnbounded }) => isUnbounded),
  };
}
