/**
 * Decides whether a build is slower than another. Two processes of one build differ by a few percent for as long as they
 * run, because V8 compiles them differently. More rounds therefore prove nothing, and each sample is a new pair of processes.
 */
import { medianOf } from './spread.js';

/** One-sided 99.9% quantiles of Student's t distribution, for two to ten samples. The test is repeated after each sample. */
const T_QUANTILES = [318, 22.3, 10.2, 7.17, 5.89, 5.21, 4.79, 4.5, 4.3];
const MIN_SAMPLES = 2;
/** The kernel counts CPU time in hundredths of a second, and each of two builds uses up to one second in a round. */
const RESOLUTION = 0.02;
/** Rounding to those hundredths can make samples equal, which would otherwise pass for a measurement without noise. */
const MIN_DEVIATION = RESOLUTION / 2;
/** A sample counts as at most this far from the median, so that one disturbed run cannot hide a loss in its noise. */
const MAX_DISTANCE = 0.1;

export interface Loss {
  /** The additional CPU time, as a share. Negative for a gain. */
  readonly mean: number;
  /** How far chance alone can move the mean. */
  readonly noise: number;
  /** `open`: another sample is needed. `noisy`: the last sample has not decided either. */
  readonly verdict: 'slower' | 'faster' | 'equal' | 'noisy' | 'open';
}

/** Each sample is the additional CPU time in one pair of processes, as a share. */
export function lossOf(samples: readonly number[]): Loss {
  const { length } = samples;
  if (!samples.every(Number.isFinite)) throw new Error(`a sample is not a number: ${samples.join(', ')}`);
  const median = medianOf(samples);
  if (length < MIN_SAMPLES) return { mean: median, noise: Infinity, verdict: 'open' };
  const values = samples.map((one) => Math.min(Math.max(one, median - MAX_DISTANCE), median + MAX_DISTANCE));
  const mean = values.reduce((sum, value) => sum + value, 0) / length;
  const deviation = Math.sqrt(values.reduce((sum, value) => sum + (value - mean) ** 2, 0) / (length - 1));
  const error = Math.max(deviation, MIN_DEVIATION) / Math.sqrt(length);
  const noise = Math.max(RESOLUTION, error * (T_QUANTILES[length - MIN_SAMPLES] ?? NaN));
  if (Math.abs(mean) > noise) return { mean, noise, verdict: mean > 0 ? 'slower' : 'faster' };
  if (Math.abs(mean) <= RESOLUTION && error <= RESOLUTION) return { mean, noise, verdict: 'equal' };
  return { mean, noise, verdict: length - MIN_SAMPLES + 1 < T_QUANTILES.length ? 'open' : 'noisy' };
}
