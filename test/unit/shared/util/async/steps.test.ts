import { setImmediate as turn } from 'node:timers/promises';

import { expect } from 'chai';

import { doAtOnce, doInBatches, type Steps } from '../../../../../src/shared/util/async/steps.js';

function* count(to: number, done: number[]): Steps<string> {
  for (let nth = 1; nth <= to; nth++) {
    if (nth > 1) yield;
    done.push(nth);
  }
  return 'all';
}

describe('steps', () => {
  it('are done at once for who cannot wait', () => {
    const done: number[] = [];
    expect(doAtOnce(count(3, done))).to.equal('all');
    expect(done).to.deep.equal([1, 2, 3]);
  });

  it('leave others a turn in between', async () => {
    const done: number[] = [];
    const all = doInBatches(count(3, done));
    expect(done).to.deep.equal([1]);
    await turn();
    expect(done.length).to.be.lessThan(3);
    expect(await all).to.equal('all');
    expect(done).to.deep.equal([1, 2, 3]);
  });
});
