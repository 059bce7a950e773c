import { expect } from 'chai';

import { isCertified } from '../../../../../src/control-plane/graph/references/certified-hosts.js';

const certificate = (...names: readonly string[]) => ({
  key: 'Secret/ns/a',
  names,
});

describe('isCertified', () => {
  for (const [hostname, name, expected] of [
    ['a.test', 'a.test', true],
    ['a.test', 'b.test', false],
    ['a.x.test', '*.x.test', true],
    ['a.b.x.test', '*.x.test', false],
    ['x.test', '*.x.test', false],
    ['*.x.test', '*.x.test', true],
    ['*.x.test', 'a.x.test', true],
    ['*.x.test', '*.b.x.test', true],
    ['*.x.test', 'x.test', false],
    ['*.x.test', '*.test', false],
  ] as const) {
    it(`${hostname} ${expected ? 'is' : 'is not'} by a certificate for ${name}`, () => {
      expect(isCertified(hostname, [certificate('other.test'), certificate(name)])).to.equal(expected);
    });
  }

  it('not by a certificate without names', () => {
    expect(isCertified('a.test', [certificate()])).to.equal(false);
  });
});
