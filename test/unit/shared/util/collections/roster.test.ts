import { expect } from 'chai';
import * as fc from 'fast-check';
import { Roster } from '../../../../../src/shared/util/collections/roster.js';

describe('Roster', () => {
  it('has the members that a set would have', async () => {
    await fc.assert(
      fc.property(fc.array(fc.tuple(fc.nat(4), fc.boolean()), { minLength: 20 }), (steps) => {
        const members = Array.from({ length: 5 }, () => ({ rosterIndex: -1 }));
        const [roster, set] = [new Roster(), new Set<object>()];
        for (const [index, comes] of steps) {
          const member = members[index] ?? expect.fail();
          if (comes && set.has(member)) continue;
          for (const one of [roster, set]) one[comes ? 'add' : 'delete'](member);
          expect(roster.list())
            .to.have.members([...set])
            .and.length(roster.size);
        }
      }),
    );
  });
});
