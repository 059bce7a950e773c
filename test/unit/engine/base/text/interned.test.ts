import { expect } from 'chai';
import * as fc from 'fast-check';
import { interned } from '../../../../../src/engine/base/text/interned.js';

describe('interned', () => {
  it('returns an equal string, also for names that objects treat specially', async () => {
    const special = ['', '__proto__', 'constructor', '0', '007', '-0', '1e3', '4294967295', 'x'.repeat(200)];
    expect(special.map(interned)).to.deep.equal(special);
    await fc.assert(fc.property(fc.string({ unit: 'binary' }), (text) => interned(text) === text));
  });
});
