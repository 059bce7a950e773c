import { expect } from 'chai';

import { EndpointReport } from '../../../../../src/engine/backends/upstream/endpoint-report.js';
import { EndpointState } from '../../../../../src/engine/backends/upstream/endpoint-state.js';
import { EndpointTable } from '../../../../../src/engine/backends/upstream/endpoint-table.js';
import { TimerWheel } from '../../../../../src/engine/base/time/timer-wheel.js';

describe('requests that were cancelled long before their deadline', () => {
  for (const hasResponded of [false, true]) {
    it(hasResponded ? 'do not count if the endpoint has responded since' : 'eject at the deadline', () => {
      let [now, ejections] = [0, 0];
      const wheel = new TimerWheel(20, () => now);
      const state = new EndpointState(new EndpointTable(EndpointTable.allocate(1, 1), 0), 0);
      const ejection = { errors: 3, baseMs: 30_000, maxMs: 300_000, maxPercent: 50 };
      const report = new EndpointReport(state, ejection, () => ejections++);
      const advanceTo = (ms: number): void => {
        for (; now < ms; now += 20) wheel.advance();
      };
      for (let request = 0; request < 9; request++) report.abandoned(wheel, 58_000, 2_000);
      advanceTo(57_000);
      expect(ejections).to.equal(0);
      if (hasResponded) report.dropVerdicts();
      advanceTo(59_000);
      expect(ejections).to.equal(hasResponded ? 0 : 1);
    });
  }
});
