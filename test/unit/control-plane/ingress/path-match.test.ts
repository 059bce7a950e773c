import { expect } from 'chai';

import { toPathMatch } from '../../../../src/control-plane/ingress/path-match.js';

describe('toPathMatch', () => {
  const valueOf = (path: string): string | undefined =>
    toPathMatch({ path, pathType: 'Exact' }, {}, { isRegexHost: false, hasBare: false }).value;

  it('percent-encodes characters outside ASCII, as clients do', () => {
    expect(valueOf('/café')).to.equal('/caf%C3%A9');
  });

  it('encodes a lone surrogate as the replacement character', () => {
    expect(valueOf('/a\ud800')).to.equal('/a%EF%BF%BD');
  });
});
