import { isDeepStrictEqual } from 'node:util';

import { expect } from 'chai';
import * as fc from 'fast-check';

import { EMPTY_CLUSTER } from '../../../../src/control-plane/apis/cluster-snapshot.js';
import type { ServedUse } from '../../../../src/control-plane/graph/conflicts/host-ranks.js';
import { hasRoles, HostRecord } from '../../../../src/control-plane/graph/conflicts/host-record.js';
import { HostRecordPlanner } from '../../../../src/control-plane/planning/plan-host-record.js';

/** Plans and reads each record twice: from the previous one, and from nothing. */
class Leader {
  record = HostRecord.EMPTY;
  appends = 0;
  readonly served = new Map<string, readonly ServedUse[]>();
  readonly #planner = new HostRecordPlanner();

  plan(isWritten = true): void {
    const planWith = (planner: HostRecordPlanner, record: HostRecord): string =>
      planner.plan(
        { gateways: [], listenerSets: [], routes: [], hosts: { record, served: new Map(this.served) } },
        EMPTY_CLUSTER,
      );
    const text = planWith(this.#planner, this.record);
    expect(text).to.equal(planWith(new HostRecordPlanner(), new HostRecord(this.record.text)));
    if (!isWritten || text === this.record.text) return;
    const [next, fresh] = [new HostRecord(text, [], [], this.record), new HostRecord(text)];
    expect(isDeepStrictEqual([next.uses, next.last], [fresh.uses, fresh.last])).to.equal(true);
    if (next.appendedTo(this.record)) this.appends++;
    this.record = next;
  }
}

describe('appending to the record of hostnames', () => {
  it('gives what ranking and reading all uses gives', async () => {
    const use = fc.record({
      namespace: fc.constantFrom('shop', 'blog'),
      role: fc.constantFrom('listener', 'route'),
      hostname: fc.constantFrom('a.test', 'b.test', '*.test', ''),
      port: fc.constantFrom(80, 443),
      createdAt: fc.nat(3),
    });
    const step = fc.record({ owner: fc.nat(20), uses: fc.array(use, { maxLength: 4 }), writes: fc.nat(3) });
    let appends = 0;
    await fc.assert(
      fc.property(fc.array(step, { minLength: 6 }), (steps) => {
        const leader = new Leader();
        for (const { owner, uses, writes } of steps) {
          leader.served.set(
            `${owner}`,
            uses.map((one) => ({ ...one, address: '', id: `${owner}` })),
          );
          leader.plan(false);
          for (let write = 0; write < writes; write++) leader.plan();
        }
        appends += leader.appends;
      }),
      { numRuns: 100 },
    );
    expect(appends).to.be.above(0);
  });

  it('does so while the record fills up [extended]', () => {
    const leader = new Leader();
    for (let number = 10; number < 22; number++) {
      const hostname = `${number}.${'x'.repeat(100_000)}`;
      leader.served.set(`${number}`, [
        { namespace: 'shop', role: 'listener', hostname, port: 443, address: '', id: '', createdAt: 0 },
      ]);
      leader.plan();
      leader.plan();
    }
    expect(hasRoles(leader.record.text)).to.equal(false);
    expect(leader.record.text).to.include(' 17.').and.not.include(' 18.');
  });
});
