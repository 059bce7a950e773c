import { expect } from 'chai';
import * as fc from 'fast-check';

import { cropPoints, lastTime, timeOfPoint } from '../../../../src/engine/time-series/prometheus/points.js';

const text = (times: readonly number[]): string =>
  times.map((ms) => `[${String(ms / 1000)},"${ms % 3 === 0 ? 'NaN' : String(ms * 1.5)}"]`).join(',');

describe('points', () => {
  it('are cut where a scan would cut them', async () => {
    const times = fc
      .uniqueArray(fc.integer({ min: 0, max: 5000 }), { maxLength: 40 })
      .map((all) => all.sort((a, b) => a - b).map((step) => 1_700_000_000_000 + step * 500));
    await fc.assert(
      fc.property(times, fc.integer({ min: -5, max: 5005 }), fc.nat(5005), (all, from, length) => {
        const fromMs = 1_700_000_000_000 + from * 500;
        const toMs = fromMs + length * 500;
        const expected = text(all.filter((ms) => ms >= fromMs && ms <= toMs));
        expect(cropPoints(Buffer.from(text(all)), fromMs, toMs).toString()).to.equal(expected);
      }),
      { numRuns: 500 },
    );
  });

  it('have times in ms', () => {
    const points = Buffer.from('[1700000000.123,"1"],[1700000015,"+Inf"]');
    expect(timeOfPoint(points, 0)).to.equal(1_700_000_000_123);
    expect(lastTime(points)).to.equal(1_700_000_015_000);
    expect(lastTime(Buffer.from(''))).to.equal(undefined);
    expect(timeOfPoint(Buffer.from('[x,"1"]'), 0)).to.equal(undefined);
  });
});
