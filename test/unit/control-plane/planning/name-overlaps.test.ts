import { expect } from 'chai';
import * as fc from 'fast-check';

import { intersectHostnames } from '../../../../src/control-plane/graph/references/hostname.js';
import { NameOverlaps } from '../../../../src/control-plane/planning/tls-overlaps.js';

const names = ['*.test', '*.a.test', 'a.test', 'b.a.test', '*.b.a.test', 'c.test'];
const meet = (a: string, b: string): boolean => intersectHostnames(a, b) !== undefined;

describe('NameOverlaps', () => {
  it('finds what comparing everybody with everybody finds', async () => {
    await fc.assert(
      fc.property(fc.array(fc.subarray(names), { maxLength: 6 }), (owners) => {
        const overlaps = new NameOverlaps(owners);
        owners.forEach((own, index) => {
          const others = owners.filter((_, other) => other !== index).flat();
          for (const name of own)
            expect(overlaps.meetsOthers(name, own)).to.equal(others.some((other) => meet(name, other)));
        });
      }),
    );
  });

  it('names those that are met', async () => {
    const hostname = fc.constantFrom('', ...names);
    await fc.assert(
      fc.property(fc.array(hostname, { maxLength: 8 }), (hostnames) => {
        const overlaps = new NameOverlaps(hostnames.map((one) => [one]));
        hostnames.forEach((own, index) => {
          const others = hostnames.filter((other, location) => location !== index && meet(own, other));
          expect([...overlaps.metBy(own)].sort()).to.deep.equal([...new Set(others)].sort());
        });
      }),
    );
  });
});
