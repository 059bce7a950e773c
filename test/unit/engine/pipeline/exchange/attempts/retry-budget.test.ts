import { expect } from 'chai';
import { RetryBudget } from '../../../../../../src/engine/pipeline/exchange/attempts/retry-budget.js';

const policy = { percent: 50, intervalMs: 1000, minRetriesPerSecond: 0 };

describe('RetryBudget', () => {
  it('allows a share of the requests', () => {
    const budget = new RetryBudget(policy, new Int32Array(16), () => 10_000);
    expect(budget.take(), 'without a request').to.equal(false);
    for (let i = 0; i < 4; i++) budget.recordRequest();
    expect([budget.take(), budget.take(), budget.take()]).to.deep.equal([true, true, false]);
  });

  it('weighs the interval before, and forgets older ones', () => {
    let now = 10_000;
    const budget = new RetryBudget(policy, new Int32Array(16), () => now);
    for (let i = 0; i < 8; i++) budget.recordRequest();
    now = 11_500;
    expect([budget.take(), budget.take(), budget.take()]).to.deep.equal([true, true, false]);
    now = 15_000;
    expect(budget.take()).to.equal(false);
  });

  it('bounds retries to a share of the requests, with a minimum', () => {
    let now = 10_000;
    const budget = new RetryBudget(
      { percent: 20, intervalMs: 1000, minRetriesPerSecond: 1 },
      new Int32Array(16),
      () => now,
    );
    const take = (times: number): number =>
      Array.from({ length: times }, () => budget.take()).filter(Boolean).length;
    expect(take(5)).to.equal(1);
    for (let i = 0; i < 100; i++) budget.recordRequest();
    expect(take(50)).to.equal(19);
    now = 11_500;
    // Half of the interval before still counts: 50 requests and 10 retries.
    expect(take(50)).to.equal(0);
    now = 15_000;
    expect(take(50)).to.equal(1);
  });

  it('is one for all workers that share its memory', () => {
    const cells = new Int32Array(new SharedArrayBuffer(64));
    const [one, other] = [
      new RetryBudget(policy, cells, () => 10_000),
      new RetryBudget(policy, cells, () => 10_000),
    ];
    for (let i = 0; i < 2; i++) one.recordRequest();
    expect([other.take(), one.take(), other.take()]).to.deep.equal([true, false, false]);
  });
});
