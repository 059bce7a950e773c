/**
 * Decides whether a build is slower than another. Two processes of one build differ by a few percent for as long as they
 * run, because V8 compiles them differently. More rounds therefore prove nothing, and each sample is a new pair of processes.
 */
import { medianOf } from './spread.js';

/** Smaller losses cannot be distinguished from noise on a shared machine. */
const SMALLEST_LOSS = 0.05;
/** The number of samples in the first measurement, and in the repeat that must confirm a loss. */
const SAMPLE_COUNTS = [3, 7];

export interface Loss {
  readonly verdict: 'slower' | 'equal';
  /** The additional CPU time in the last measurement, as a share. Negative for a gain. */
  readonly median: number;
  readonly samples: readonly number[];
}

/** `sample` measures the additional CPU time in one pair of processes, as a share. It gets the number of the sample. */
export async function measureLoss(sample: (index: number) => Promise<number>): Promise<Loss> {
  const samples: number[] = [];
  let median = 0;
  for (const count of SAMPLE_COUNTS) {
    for (let done = 0; done < count; done++) samples.push(await sample(samples.length));
    if (!samples.every(Number.isFinite)) throw new Error(`a sample is not a number: ${samples.join(', ')}`);
    median = medianOf(samples.slice(-count));
    if (median < SMALLEST_LOSS) return { verdict: 'equal', median, samples };
  }
  return { verdict: 'slower', median, samples };
}
