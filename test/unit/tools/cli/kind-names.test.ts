import { expect } from 'chai';

import { kindNamed } from '../../../../src/tools/cli/status-command.js';

describe('names of kinds', () => {
  it('may be those that kubectl takes', () => {
    for (const name of ['tcpol', 'trickstercachepolicies', 'TricksterCachePolicy', 'trickstercachepolicy'])
      expect(kindNamed(name), name).to.equal('TricksterCachePolicy');
    expect(kindNamed('gw')).to.equal('Gateway');
  });

  it('that do not exist are no empty list', () => {
    expect(() => kindNamed('policy')).to.throw(/no kind "policy".*HTTPRoute/);
  });
});
