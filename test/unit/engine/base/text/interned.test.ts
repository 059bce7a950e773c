import { expect } from 'chai';
import fc from 'fast-check';
import { interned } from '../../../../../src/engine/base/text/interned.js';

describe('interned', () => {
  it('returns an equal string, also for names that objects treat specially', () => {
    const special = ['', '__proto__', 'constructor', '0', '007', '-0', '1e3', '4294967295', 'x'.repeat(200)];
    expect(special.map(interned)).to.deep.equal(special);
    fc.assert(fc.property(fc.string({ unit: 'binary' }), (text) => interned(text) === text));
  });
});
