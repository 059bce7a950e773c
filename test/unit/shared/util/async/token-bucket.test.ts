import { expect } from 'chai';

import { TokenBucket } from '../../../../../src/shared/util/async/token-bucket.js';
import { ManualClock } from '../../../../support/manual-clock.js';

describe('a token bucket', () => {
  it('allows a burst at once, and delays later reservations in order', async () => {
    const clock = new ManualClock();
    const bucket = new TokenBucket({ perSecond: 2, burst: 3 }, clock);
    expect([1, 2, 3, 4, 5, 6].map(() => bucket.reserveMs())).to.deep.equal([0, 0, 0, 500, 1000, 1500]);
    await clock.advance(1500);
    expect(bucket.tryTake()).to.equal(false);
    await clock.advance(60_000);
    expect([1, 2, 3, 4].map(() => bucket.tryTake())).to.deep.equal([true, true, true, false]);
  });

  it('reports an overdraft unless time or earned tokens cover it', async () => {
    const clock = new ManualClock();
    const bucket = new TokenBucket({ perSecond: 2, burst: 3 }, clock);
    expect(bucket.spend(3)).to.equal(true);
    bucket.earn(1);
    expect([bucket.spend(), bucket.spend()]).to.deep.equal([true, false]);
    await clock.advance(1000);
    expect(bucket.spend()).to.equal(true);
  });
});
