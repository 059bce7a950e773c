import { expect } from 'chai';

import { MissReasons } from '../../../../../src/engine/cache/admin/miss-reasons.js';

describe('MissReasons', () => {
  it('keeps counting a URI that recurs among many others, and evicts the old ones', () => {
    const misses = new MissReasons();
    for (let n = 0; n < 20_000; n++) {
      misses.record(`http://shop.test/${n}`, 'fwd=uri-miss', n, 'shop');
      if (n % 100 === 0) misses.record('http://shop.test/cart', 'fwd=uri-miss; detail=private', n, 'shop');
    }
    expect(misses.counts()[0]).to.deep.equal({
      reason: 'private',
      requests: 200,
      example: 'http://shop.test/cart',
    });
    expect(misses.of('http://shop.test/19999')).to.deep.equal({ said: 'fwd=uri-miss', atMs: 19_999 });
    expect(misses.of('http://shop.test/1')).to.equal(undefined);
  });
});
