import { expect } from 'chai';
import * as fc from 'fast-check';

import { BoundedMap } from '../../../../../src/shared/util/collections/bounded-map.js';

describe('a bounded map', () => {
  it('keeps the keys that were set last, whatever is deleted in between', async () => {
    const steps = fc.array(fc.tuple(fc.constantFrom('set', 'set', 'set', 'delete', 'clear'), fc.nat(7)), {
      size: 'medium',
    });
    await fc.assert(
      fc.property(steps, (all) => {
        const map = new BoundedMap<true, number>(3);
        let expected: number[] = [];
        for (const [action, key] of all) {
          expected = action === 'clear' ? [] : expected.filter((other) => other !== key);
          if (action === 'set') expected = [...expected, key].slice(-3);
          if (action === 'clear') map.clear();
          else if (action === 'set') map.set(key, true);
          else map.delete(key);
          expect([...map.keys()]).to.deep.equal(expected);
        }
      }),
    );
  });
});
