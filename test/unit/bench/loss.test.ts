import { expect } from 'chai';
import { type Loss, measureLoss } from '../../../hack/bench/loss.js';
import { seededRandom } from '../../support/seeded-random.js';

const RUNS = 5_000;

/** The share of simulated runs that fail, if samples have this mean and standard deviation. */
async function failingShare(loss: number, deviation: number): Promise<number> {
  const random = seededRandom(1);
  const normal = (): number => Math.sqrt(-2 * Math.log(1 - random())) * Math.cos(2 * Math.PI * random());
  let failed = 0;
  for (let run = 0; run < RUNS; run++)
    if ((await measureLoss(() => Promise.resolve(loss + deviation * normal()))).verdict === 'slower')
      failed++;
  return failed / RUNS;
}

const lossOf = (samples: readonly number[]): Promise<Loss> =>
  measureLoss((index) => Promise.resolve(samples[index] ?? NaN));
const repeated = (count: number, sample: number): number[] => Array<number>(count).fill(sample);

describe('the verdict of the benchmark guard', () => {
  for (const deviation of [0.01, 0.03, 0.07]) {
    it(`rarely fails equal builds whose samples deviate by ${Math.round(100 * deviation)}%`, async () => {
      expect(await failingShare(0, deviation)).to.be.below(0.015);
    });
  }

  it('finds a loss of 6.5% on a quiet machine, and of 9% on a noisy one', async () => {
    expect(await failingShare(0.065, 0.01)).to.be.above(0.95);
    expect(await failingShare(0.09, 0.03)).to.be.above(0.95);
  });

  it('is "equal" for a steady loss below 5%, without a repeat', async () => {
    expect(await lossOf(repeated(3, 0.049))).to.include({ verdict: 'equal', median: 0.049 });
  });

  it('is "slower" from 5%, only if the repeat confirms the loss', async () => {
    expect((await lossOf(repeated(10, 0.05))).verdict).to.equal('slower');
    expect((await lossOf([...repeated(3, 0.5), ...repeated(7, 0.04)])).verdict).to.equal('equal');
  });

  it('is not misled by one disturbed sample', async () => {
    expect((await lossOf([-0.6, ...repeated(9, 0.1)])).verdict).to.equal('slower');
    expect((await lossOf([1.5, 0, 0])).verdict).to.equal('equal');
  });

  it('is an error if a sample is not a number', async () => {
    const error = await lossOf([0, NaN, 0]).catch((reason: unknown) => reason);
    expect(String(error)).to.contain('a sample is not a number');
  });
});
