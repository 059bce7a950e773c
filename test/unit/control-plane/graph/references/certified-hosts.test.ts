import { expect } from 'chai';

import { isCertified } from '../../../../../src/control-plane/graph/references/certified-hosts.js';
import { SecretBytes } from '../../../../../src/shared/util/secret-bytes.js';

const certificate = (...names: readonly string[]) => ({
  key: 'Secret/ns/a',
  pair: { chain: '', privateKey: new SecretBytes(''), names },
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

  it('not by a certificate that cannot be used', () => {
    expect(isCertified('a.test', [{ key: 'Secret/ns/a', problem: 'does not exist' }])).to.equal(false);
  });
});
