import { expect } from 'chai';
import * as fc from 'fast-check';

import { fieldNameAt } from '../../../../../src/engine/base/text/field-name.js';

describe('fieldNameAt', () => {
  it('returns the name in lower case, whichever names came before', async () => {
    const names = fc.oneof(fc.stringMatching(/^[aAbB^~_01-]{1,80}$/), fc.constantFrom('__proto__', 'ETag'));
    await fc.assert(
      fc.property(names, (name) => {
        expect(fieldNameAt(Buffer.from(`\n${name}:`), 1, name.length + 1)).to.equal(name.toLowerCase());
      }),
      { numRuns: 3000 },
    );
  });
});
