import { expect } from 'chai';

import { TimerWheel } from '../../../../src/engine/base/time/timer-wheel.js';
import { Flight } from '../../../../src/engine/cache/flights/flight.js';
import { STORED } from '../../../../src/engine/cache/flights/flight-table.js';
import {
  createFlightTable,
  SharedFlightTable,
} from '../../../../src/engine/cache/flights/shared-flight-table.js';
import type { Description } from '../../../../src/engine/cache/stored-response.js';
import { cacheKeyOf } from '../../../../src/engine/cache/stores/cache-key.js';

describe('a flight whose response is a new variant', () => {
  it('takes the key of that variant only if it has not ended, because nothing would release it', () => {
    let nowMs = 0;
    const timers = new TimerWheel(20, () => nowMs);
    const sharedTable = new SharedFlightTable(createFlightTable(), 0);
    const taken: string[] = [];
    for (const name of ['open', 'ended']) {
      const onMove = () => taken.push(name) > 0;
      const flight = new Flight({
        key: cacheKeyOf(name),
        sharedTable,
        timers,
        onEnd: () => undefined,
        onMove,
      });
      if (name === 'ended') flight.end(STORED);
      flight.announce({ response: {} as Description, publishVariant: () => cacheKeyOf(`${name}/de`) }, false);
    }
    nowMs = 200;
    timers.advance();
    expect(taken).to.deep.equal(['open']);
  });
});
