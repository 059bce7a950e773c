/**
 * Decides whether a build is slower than another. Two processes of one build differ by a few percent for as long as they
 * run, because V8 compiles them differently. More rounds therefore prove nothing, and each sample is a new pair of processes.
 */

/** One-sided 99.5% quantiles of Student's t distribution, by the number of samples. Two samples prove nothing. */
const T_QUANTILES = [Infinity, Infinity, Infinity, 9.92, 5.84, 4.6, 4.03, 3.71, 3.5, 3.36, 3.25];
const MIN_SAMPLES = 2;
const MAX_SAMPLES = T_QUANTILES.length - 1;
/** The kernel counts CPU time in hundredths of a second, and a round takes about one second for each of two builds. */
export const RESOLUTION = 0.02;

export interface Loss {
  /** The additional CPU time, as a share. Negative for a gain. */
  readonly mean: number;
  /** How far chance alone can move the mean. */
  readonly noise: number;
  /** `open`: another sample is needed. */
  readonly verdict: 'pass' | 'fail' | 'open';
}

/** Each sample is the additional CPU time in one pair of processes, as a share. */
export function lossOf(samples: readonly number[]): Loss {
  const { length } = samples;
  const mean = samples.reduce((sum, sample) => sum + sample, 0) / length;
  if (length < MIN_SAMPLES) return { mean, noise: Infinity, verdict: 'open' };
  const variance = samples.reduce((sum, sample) => sum + (sample - mean) ** 2, 0) / (length - 1);
  const quantile = T_QUANTILES[Math.min(length, MAX_SAMPLES)] ?? Infinity;
  const noise =
    quantile === Infinity ? quantile : Math.max(RESOLUTION, quantile * Math.sqrt(variance / length));
  if (mean > noise) return { mean, noise, verdict: 'fail' };
  return { mean, noise, verdict: mean <= RESOLUTION || length >= MAX_SAMPLES ? 'pass' : 'open' };
}
