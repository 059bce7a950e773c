import { expect } from 'chai';

import { Counter, OWN, PUBLISHED, type WindowCount } from '../../../../src/controls/rate-limit/counter.js';
import { rateLimitOf } from '../../../support/engine/access-fixture.js';

const [LIMIT, WINDOW_MS, REPLICAS] = [40, 8_000, 6];
/** The replicas exchange their counts once in each step. */
const STEP_MS = 100;

/** Returns the served requests of each window. */
function simulate(windows: number, requestsAt: (nowMs: number, replica: number) => number): number[] {
  const limit = rateLimitOf({ requests: LIMIT, windowMs: WINDOW_MS });
  const counters = Array.from({ length: REPLICAS }, () => new Counter(limit, new SharedArrayBuffer(80)));
  const counts: WindowCount[] = [];
  const countOf = (window: number): WindowCount => counts[window] ?? { requests: 0, firstMs: WINDOW_MS };
  for (let nowMs = 0; nowMs < windows * WINDOW_MS; nowMs += STEP_MS) {
    for (const [replica, counter] of counters.entries()) {
      counter.setTime(nowMs);
      counter.advance(0);
      for (let left = requestsAt(nowMs, replica); left > 0 && counter.remaining(0) > 0; left--) {
        counter.take(0);
        const { requests, firstMs } = countOf(counter.window);
        counts[counter.window] = { requests: requests + 1, firstMs: Math.min(firstMs, counter.offsetMs) };
      }
      counter.set(0, PUBLISHED, counter.get(0, OWN));
    }
    for (const counter of counters) counter.merge(0, countOf(counter.window), countOf(counter.window - 1));
  }
  return Array.from({ length: windows }, (_, window) => countOf(window).requests);
}

describe('a rate limit that six replicas share', () => {
  it('serves a moderate client again after a burst that all of them have admitted', () => {
    const served = simulate(5, (nowMs, replica) =>
      nowMs === 0 ? LIMIT : Number((nowMs / 400) % REPLICAS === replica),
    );
    expect(served[0]).to.equal(REPLICAS * LIMIT);
    expect(served.slice(2)).to.deep.equal([20, 20, 20]);
  });

  for (const startMs of [0, 2_400, 4_800, 7_200])
    it(`keeps a flood that begins ${startMs} ms into a window below twice the limit`, () => {
      const served = simulate(20, (nowMs) => (nowMs < startMs ? 0 : LIMIT)).slice(1);
      expect(Math.max(...served)).to.be.below(2 * LIMIT);
    });
});
