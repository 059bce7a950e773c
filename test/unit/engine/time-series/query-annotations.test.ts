import { expect } from 'chai';

import { readMatrix } from '../../../../src/engine/time-series/prometheus/matrix.js';
import { joinFrames } from '../../../../src/engine/time-series/prometheus/query-annotations.js';

const EMPTY = { status: 'success', data: { resultType: 'matrix', result: [] } };

function join(...notices: readonly object[]): unknown {
  const { head, tail } = joinFrames(
    notices.map((lists) => readMatrix(Buffer.from(JSON.stringify({ ...EMPTY, ...lists }))).frame),
  );
  return JSON.parse(head + tail);
}

describe('the notices of Prometheus', () => {
  it('may include the warning about sort, but no other warning', () => {
    const warnings = [
      'PromQL warning: sort is ineffective for range queries since results are always ordered by labels (1:1)',
    ];
    expect(join({ warnings }, { warnings }, {})).to.deep.equal({ ...EMPTY, warnings });
    expect(() => join({ warnings: [...warnings, 'a store is down'] })).to.throw('more-than-a-matrix');
  });

  it('appear once for each kind and metric, whichever windows they name', () => {
    const notice = (metric: string, hour: number): string =>
      `PromQL info: input to histogram_quantile needed to be fixed for monotonicity for metric name "${metric}", from buckets 1 to +Inf, with a max diff of 0.${hour}, over ${hour} samples from 2026-01-01T00:00:00Z to 2026-01-01T0${hour}:00:00Z (1:25)`;
    const infos = [notice('a', 1), notice('b', 1), notice('a', 2)];
    const expected = { ...EMPTY, infos: [notice('a', 2), notice('b', 1)] };
    expect(join(...infos.map((one) => ({ infos: [one] })))).to.deep.equal(expected);
    expect(join({ infos })).to.deep.equal(expected);
  });
});
