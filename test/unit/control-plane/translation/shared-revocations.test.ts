import { expect } from 'chai';

import { withAllRevocations } from '../../../../src/control-plane/translation/tls.js';

describe('the CRLs of listeners that share a handshake', () => {
  const termination = (name, count) => ({
    clientValidation: {
      caBundle: 'ca',
      revocations: Array.from({ length: count }, (_, index) => ({ digest: `${name}${index}` })),
    },
  });

  it('are limited in total, and many lists do not displace a few', () => {
    const all = [termination('a', 1000), termination('b', 1000), termination('c', 1), termination('a', 1000)];
    const listeners = all.map((tls) => ({ tls }));
    const { revocations } = withAllRevocations(all[0], listeners).clientValidation;
    expect(revocations).to.have.length(1001);
    expect(revocations).to.deep.include({ digest: 'c0' });
  });
});
