export interface BackoffLimits {
  readonly initialMs: number;
  readonly maxMs: number;
}

/** The backoff of a failing list or watch. */
export const DEFAULT_BACKOFF: BackoffLimits = { initialMs: 250, maxMs: 30_000 };

/** Doubles with each consecutive failure, up to a limit. `failures` is 0 for the first delay. */
export function doubledMs(failures: number, initialMs: number, maxMs = Infinity): number {
  return Math.min(maxMs, initialMs * 2 ** Math.min(Math.max(0, failures), 30));
}

/** {@link doubledMs}, of which half is jitter, so that clients that failed together do not retry together. */
export function backoffMs(failures: number, limits: BackoffLimits, random: () => number): number {
  return Math.round(doubledMs(failures, limits.initialMs, limits.maxMs) * (0.5 + random() / 2));
}
