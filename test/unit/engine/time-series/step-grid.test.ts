import { expect } from 'chai';
import * as fc from 'fast-check';

import { gridOf, missingRanges, stepAt, timeOf } from '../../../../src/engine/time-series/step-grid.js';

describe('step grid', () => {
  it('keeps the phase of a window, counted from the epoch', () => {
    const grid = gridOf(1_700_000_007_500, 15_000);
    expect(grid).to.deep.equal({ stepMs: 15_000, phaseMs: 12_500 });
    expect(timeOf(grid, stepAt(grid, 1_700_000_007_500))).to.equal(1_700_000_007_500);
    expect(timeOf(grid, stepAt(grid, 1_700_000_022_499))).to.equal(1_700_000_007_500);
    expect(gridOf(-1, 7)).to.deep.equal({ stepMs: 7, phaseMs: 6 });
  });

  it('finds exactly what is missing', async () => {
    const steps = fc.array(fc.boolean(), { minLength: 1, maxLength: 30 });
    await fc.assert(
      fc.property(steps, fc.nat(10), fc.nat(10), (held, before, after) => {
        const ranges = held.flatMap((is, at) => (is ? [{ from: at, to: at }] : []));
        const wanted = { from: -before, to: held.length - 1 + after };
        const missing = missingRanges(wanted, ranges).flatMap(({ from, to }) =>
          Array.from({ length: to - from + 1 }, (_, index) => from + index),
        );
        const expected = Array.from(
          { length: wanted.to - wanted.from + 1 },
          (_, index) => wanted.from + index,
        );
        expect(missing).to.deep.equal(expected.filter((step) => held[step] !== true));
      }),
    );
  });
});
