import { expect } from 'chai';
import * as fc from 'fast-check';

import { LeadingCounts } from '../../../../../src/shared/util/collections/leading-counts.js';

describe('LeadingCounts', () => {
  it('keeps at most twice its size, and understates a count by at most the total divided by the size', async () => {
    const size = 4;
    const name = fc.oneof(fc.constantFrom('a', 'b'), fc.nat(50).map(String));
    const stream = fc.array(fc.tuple(name, fc.integer({ min: 1, max: 5 })), { maxLength: 300, size: 'max' });
    await fc.assert(
      fc.property(stream, (entries) => {
        const leading = new LeadingCounts(size);
        const exact = new Map<string, number>();
        for (const [one, count] of entries) {
          leading.add(one, count);
          exact.set(one, (exact.get(one) ?? 0) + count);
        }
        const listed = new Map(leading.list().map((one) => [one.name, one.count]));
        const total = entries.reduce((sum, [, count]) => sum + count, 0);
        const error = exact.size <= 2 * size ? 0 : total / size;
        expect(listed.size).to.be.at.most(2 * size);
        for (const [one, count] of exact) expect(listed.get(one) ?? 0).to.be.within(count - error, count);
      }),
    );
  });
});
