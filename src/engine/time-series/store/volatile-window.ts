import type { CachePolicy } from '../../../shared/ir/cache-policy.js';
import type { RangeQuery } from '../provider.js';
import { overlapOf, stepAt, type StepRange } from '../step-grid.js';

/** The default time during which data may still change because of late scrapes. */
export const DEFAULT_VOLATILE_MS = 90_000;

/** Returns the time before which data is final, in ms since the Unix epoch. */
export function settledBefore(
  { hints }: Pick<RangeQuery, 'hints'>,
  { volatileMs = DEFAULT_VOLATILE_MS }: Pick<CachePolicy, 'volatileMs'>,
  requestedAtMs: number,
): number {
  return requestedAtMs - (hints?.volatileMs ?? volatileMs);
}

/** Every step reads data that may still change, so nothing of the response is final. */
export function isUnsettled({ pinnedMs }: Pick<RangeQuery, 'pinnedMs'>, settledMs: number): boolean {
  return pinnedMs !== undefined && pinnedMs > settledMs;
}

/** Returns the storable steps, which exclude data that may still change and data that is too old. */
export function storableSteps(
  { grid, steps, whole = steps, lookaheadMs }: RangeQuery,
  { retentionMs = Infinity, retentionPoints = Infinity }: CachePolicy,
  { requestedAtMs, settledMs }: { readonly requestedAtMs: number; readonly settledMs: number },
): StepRange {
  const oldest = Math.max(
    stepAt(grid, requestedAtMs - retentionMs),
    stepAt(grid, requestedAtMs) - retentionPoints,
  );
  return overlapOf(whole, { from: oldest, to: stepAt(grid, settledMs - lookaheadMs) });
}
