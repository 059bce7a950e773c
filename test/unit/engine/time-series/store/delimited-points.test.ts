import { expect } from 'chai';
import * as fc from 'fast-check';

import { delimitedPoints } from '../../../../../src/engine/time-series/store/delimited-points.js';

const FORMAT = delimitedPoints({
  separator: Buffer.from('],['),
  timeAt: (points, start, end) => Number.parseInt(points.toString('latin1', start, end), 10),
});

describe('delimitedPoints', () => {
  it('cuts a text between two times, also where several points have one', async () => {
    const times = fc.array(fc.integer({ min: 0, max: 40 }), { minLength: 1, maxLength: 30 });
    await fc.assert(
      fc.property(times, fc.integer({ min: -2, max: 42 }), fc.nat(20), (all, from, length) => {
        const sorted = all.sort((a, b) => a - b);
        const textOf = (some: readonly number[]): string =>
          some.map((time) => `${String(time)},"v"`).join('],[');
        const points = Buffer.from(textOf(sorted));
        const expected = textOf(sorted.filter((time) => time >= from && time <= from + length));
        expect(FORMAT.crop(points, from, from + length).toString()).to.equal(expected);
        expect(FORMAT.span(points)).to.deep.equal([sorted[0], sorted.at(-1)]);
      }),
    );
  });
});
