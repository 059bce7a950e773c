import { expect } from 'chai';

import { mergeRevocationLists } from '../../../../src/control-plane/translation/tls.js';

const file = (name: string, length: number) =>
  Array.from({ length }, (_, index) => ({ digest: `${name}${index}` }));

describe('the CRLs of listeners that share a handshake', () => {
  it('are limited in total, and many lists do not displace a few', () => {
    const lists = mergeRevocationLists([file('a', 1000), file('b', 1000), file('c', 1), file('a', 1000)]);
    expect(lists).to.have.length(1001);
    expect(lists).to.deep.include({ digest: 'c0' });
  });
});
