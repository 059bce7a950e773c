import { expect } from 'chai';

import { MemoryBudget, MemoryLease } from '../../../../src/shared/util/memory-budget.js';

const KIB = 1024;

describe('the memory budget', () => {
  let budget: MemoryBudget;

  beforeEach(() => {
    budget = new MemoryBudget(1000 * KIB);
  });

  function fill(lease: MemoryLease): number {
    while (lease.grow(KIB));
    return lease.bytes / KIB;
  }

  it('grants up to its limit, and takes nothing when it refuses', () => {
    const lease = new MemoryLease('subrequest', undefined, budget);
    expect(lease.grow(600 * KIB)).to.equal(true);
    expect(lease.grow(401 * KIB)).to.equal(false);
    expect(lease.grow(2 ** 45)).to.equal(false);
    expect(budget.usedBytes()).to.equal(600 * KIB);
    expect(budget.refusals('subrequest')).to.equal(2);
    expect(fill(lease)).to.equal(1000);
  });

  it('leaves room for another namespace, however many take all they can', () => {
    const held = ['a', 'b', 'c'].map((namespace) => fill(new MemoryLease('request-body', namespace, budget)));
    expect(held).to.deep.equal([750, 187, 47]);
  });

  it('keeps room for required work when optional work has taken all it can', () => {
    fill(new MemoryLease('compression', 'a', budget));
    expect(new MemoryLease('request-body', 'a', budget).grow(40 * KIB)).to.equal(true);
  });

  it('returns to zero after leases of any size', () => {
    const lease = new MemoryLease('compression', 'a', budget);
    for (const bytes of [1, 1023, 1, 5000]) lease.grow(bytes);
    lease.force(2000 * KIB);
    lease.shrink(77);
    expect(budget.usedBytes('compression')).to.be.within(lease.bytes, lease.bytes + KIB);
    lease.release();
    lease.release();
    expect(budget.usedBytes()).to.equal(0);
  });

  it('is shared by threads, and gets back what a dead thread held', () => {
    const share = budget.share();
    const other = new MemoryBudget(0);
    other.join(share);
    expect(fill(new MemoryLease('subrequest', 'a', other))).to.equal(750);
    const own = new MemoryLease('request-body', 'a', budget);
    expect(own.grow(KIB)).to.equal(false);
    budget.reclaim(share);
    expect(fill(own)).to.equal(750);
    expect(budget.refusals('subrequest')).to.equal(1);
    expect(budget.share().row).to.equal(share.row);
  });
});
