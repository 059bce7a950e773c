import { expect } from 'chai';
import * as fc from 'fast-check';

import { OpenFlights } from '../../../../../src/engine/cache/flights/flights.js';

describe('OpenFlights', () => {
  it('behaves like a Map, also for keys with equal hashes', async () => {
    const keys = Array.from({ length: 8 }, (_, n) => ({ text: `k${n}`, hash: 2 ** 31 + (n % 2) }));
    const steps = fc.array(fc.tuple(fc.constantFrom('set', 'delete'), fc.constantFrom(...keys), fc.nat()), {
      minLength: 40,
    });
    await fc.assert(
      fc.property(steps, (all) => {
        const [open, model] = [new OpenFlights(), new Map<object, number>()];
        for (const [step, key, value] of all) {
          for (const map of [open, model]) map[step](key, value);
          expect(keys.map((each) => open.get(each))).to.deep.equal(keys.map((each) => model.get(each)));
        }
      }),
    );
  });
});
