import { expect } from 'chai';
import * as fc from 'fast-check';

import { copyBytes, copyFitting } from '../../../../src/engine/transport/copy-bytes.js';

const counting = (length: number): Buffer => Buffer.from(Array.from({ length }, (_, index) => index));
const offset = fc.integer({ min: -2, max: 130 });

describe('copyBytes', () => {
  it('copies the whole range, also within one buffer, or throws and copies nothing', async () => {
    await fc.assert(
      fc.property(offset, offset, offset, fc.boolean(), (at, start, end, overlaps) => {
        const source = counting(120);
        const target = overlaps ? source : Buffer.alloc(100);
        const expected = Buffer.from(target);
        const copy = (): number => copyBytes(source, target, at, start, end);
        if (at >= 0 && start >= 0 && start <= end && end <= 120 && at + end - start <= target.length) {
          expected.set(counting(120).subarray(start, end), at);
          expect(copy()).to.equal(at + end - start);
        } else expect(copy).to.throw(RangeError);
        expect(target).to.deep.equal(expected);
      }),
      { numRuns: 1000 },
    );
  });
});

describe('copyFitting', () => {
  it('returns how many bytes fitted', () => {
    const target = Buffer.alloc(4);
    expect(copyFitting(counting(10), target, 1, 5)).to.equal(3);
    expect([...target]).to.deep.equal([0, 5, 6, 7]);
  });
});
