import { expect } from 'chai';
import { lossOf } from '../../../hack/bench/loss.js';
import { seededRandom } from '../../support/seeded-random.js';

/** The share of simulated runs with a verdict, if samples have this mean and standard deviation. */
function shareOf(expected: string, loss: number, deviation: number): number {
  const random = seededRandom(1);
  const normal = (): number => Math.sqrt(-2 * Math.log(1 - random())) * Math.cos(2 * Math.PI * random());
  const verdicts = Array.from({ length: 5_000 }, () => {
    const samples: number[] = [];
    do samples.push(loss + deviation * normal());
    while (lossOf(samples).verdict === 'open');
    return lossOf(samples).verdict;
  });
  return verdicts.filter((verdict) => verdict === expected).length / verdicts.length;
}

describe('the verdict of the benchmark guard', () => {
  for (const deviation of [0.01, 0.03, 0.1]) {
    it(`rarely finds a difference between equal builds whose samples deviate by ${100 * deviation}%`, () => {
      for (const verdict of ['slower', 'faster']) expect(shareOf(verdict, 0, deviation)).to.be.below(0.015);
    });
  }

  it('finds a loss of 4% on a quiet machine, and of 7% on a noisy one', () => {
    expect(shareOf('slower', 0.04, 0.01)).to.be.above(0.95);
    expect(shareOf('slower', 0.07, 0.03)).to.be.above(0.95);
  });

  it('is not misled by one disturbed sample', () => {
    expect(lossOf([1.5, ...Array<number>(9).fill(0.1)]).verdict).to.equal('slower');
  });

  it('needs more than two samples that are equal after rounding', () => {
    const oneTick = 30 / 29 - 1;
    expect(lossOf([oneTick, oneTick]).verdict).to.equal('open');
    expect(lossOf(Array<number>(5).fill(oneTick)).verdict).to.equal('slower');
  });

  it('is not decided by one sample, or by two that disagree', () => {
    expect(lossOf([0.15, -0.12]).verdict).to.equal('open');
    expect([lossOf([-0.5]).verdict, lossOf([0.5]).verdict]).to.deep.equal(['open', 'open']);
  });
});
