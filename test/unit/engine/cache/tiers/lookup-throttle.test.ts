import { expect } from 'chai';

import { LookupThrottle } from '../../../../../src/engine/cache/tiers/lookup-throttle.js';

describe('LookupThrottle', () => {
  it('treats the tier as slow for a second after one late lookup, or until a timely one', () => {
    const throttle = new LookupThrottle();
    throttle.record(true, 0);
    expect([throttle.mayLookUp(1), throttle.isSlow(999), throttle.isSlow(1_000)]).to.deep.equal([
      true,
      true,
      false,
    ]);
    throttle.record(false, 500);
    expect(throttle.isSlow(501)).to.equal(false);
  });

  it('lets one lookup through after each pause, and treats the tier as slow meanwhile', () => {
    const throttle = new LookupThrottle();
    for (let late = 0; late < 3; late++) throttle.record(true, 0);
    expect([999, 1_000, 1_001].map((nowMs) => throttle.mayLookUp(nowMs))).to.deep.equal([false, true, false]);
    expect(throttle.isSlow(1_999)).to.equal(true);
  });
});
