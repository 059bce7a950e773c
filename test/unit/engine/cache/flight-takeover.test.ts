import { expect } from 'chai';

import { TimerWheel } from '../../../../src/engine/base/time/timer-wheel.js';
import { Flight, type WaitingRequest } from '../../../../src/engine/cache/flights/flight.js';
import { FAILED, STORED } from '../../../../src/engine/cache/flights/flight-table.js';
import {
  createFlightTable,
  SharedFlightTable,
} from '../../../../src/engine/cache/flights/shared-flight-table.js';
import { cacheKeyOf } from '../../../../src/engine/cache/stores/cache-key.js';
import { until } from '../../../support/until.js';

describe('requests that wait for another worker, which ends several fetches before they wake', () => {
  for (const [title, outcomes, expected] of [
    ['share one fetch if all have failed', [FAILED, FAILED, FAILED], ['lead']],
    ['get the response of the last', [FAILED, STORED], ['serve', 'serve']],
    ['get the response of the first', [STORED, FAILED], ['serve', 'serve']],
  ] as const)
    it(title, async () => {
      const memory = createFlightTable();
      const key = cacheKeyOf('page');
      const claim = () => new SharedFlightTable(memory, 0).claim(key, () => undefined)!;
      const first = claim();
      const sharedTable = new SharedFlightTable(memory, 1);
      const timers = new TimerWheel(20, () => 0);
      const flight = new Flight({ key, sharedTable, timers, onEnd: () => undefined, onMove: () => false });
      const calls: string[] = [];
      const request = {
        exchange: { closed: false },
        waitMs: 0,
        serve: () => outcomes.some((outcome) => outcome === STORED) && calls.push('serve') > 0,
        fetchAlone: () => calls.push('alone'),
        lead: () => calls.push('lead'),
      } as unknown as WaitingRequest;
      flight.join(request);
      flight.join(request);
      for (const [index, outcome] of outcomes.entries()) (index === 0 ? first : claim()).end(outcome);
      await until(() => calls.length > 0);
      expect(calls).to.deep.equal(expected);
    });
});
