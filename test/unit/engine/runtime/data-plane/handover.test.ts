import { mock } from 'node:test';

import { expect } from 'chai';

import { handOver } from '../../../../../src/engine/runtime/data-plane/handover.js';

describe('the handover of connections', () => {
  for (const [count, tickMs] of [
    [1, 10],
    [7, 10],
    [20_000, 10],
    [300, 1_500],
  ] as const)
    it(`spreads ${count} over nine tenths of the delay, with a timer every ${tickMs} ms`, () => {
      const connections = Array.from({ length: count }, (_, index) => index);
      const released: number[] = [];
      let now = 0;
      mock.timers.enable({ apis: ['setTimeout'] });
      mock.method(performance, 'now', () => now);
      try {
        handOver(connections, 15_000, (connection) => released.push(connection));
        while (now < 13_500) {
          expect(released.length).to.be.closeTo((count * now) / 13_500, 0.6);
          now += tickMs;
          mock.timers.tick(tickMs);
        }
      } finally {
        mock.reset();
      }
      expect(released).to.deep.equal(connections);
    });
});
