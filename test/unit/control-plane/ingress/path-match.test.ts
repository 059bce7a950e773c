import { expect } from 'chai';

import { toPathMatch } from '../../../../src/control-plane/ingress/path-match.js';

describe('toPathMatch', () => {
  const valueOf = (path: string): string | undefined =>
    toPathMatch({ path, pathType: 'Exact' }, {}, { isRegexHost: false, hasBare: false }).value;

  it('escapes what clients escape', () => {
    expect(valueOf('/café')).to.equal('/caf%C3%A9');
  });

  it('takes half a character, which files can have, for one that nobody knows', () => {
    expect(valueOf('/a\ud800')).to.equal('/a%EF%BF%BD');
  });
});
