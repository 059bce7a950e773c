import { expect } from 'chai';

import type { StepAlignment } from '../../../../src/shared/ir/cache-policy.js';
import { readRangeRequest } from '../../../../src/engine/time-series/prometheus/range-request.js';

const read = (text: string): ReturnType<typeof readRangeRequest> =>
  readRangeRequest(new URLSearchParams(text));

describe('readRangeRequest', () => {
  it('reads times and steps in every form that Prometheus takes', () => {
    const expected = read('query=up&start=1700000007.5&end=1700000067.5&step=15');
    expect(expected).to.deep.equal({
      query: 'up',
      grid: { stepMs: 15_000, phaseMs: 12_500 },
      steps: { from: 113_333_333, to: 113_333_337 },
      others: [],
      isRealigned: false,
    });
    for (const same of [
      'query=up&start=2023-11-14T22:13:27.500Z&end=2023-11-14T23:14:27.5%2B01:00&step=15s',
      'query=up&start=1.7000000075e9&end=1700000080&step=15.0&timeout=30s&_=123',
    ]) {
      expect(read(same), same).to.deep.equal(expected);
    }
  });

  it('keeps what may change a response', () => {
    const request = read('query=up&start=0&end=60&step=1m&dedup=true&b=2&b=1');
    expect(request).to.deep.include({
      others: [
        ['b', '2'],
        ['b', '1'],
        ['dedup', 'true'],
      ],
    });
  });

  it('moves the window to whole steps where that is wanted', () => {
    const window = new URLSearchParams('query=up&start=67&end=187&step=60');
    const steps = (alignment: StepAlignment): unknown => {
      const request = readRangeRequest(window, alignment);
      return typeof request === 'string'
        ? request
        : [request.grid.phaseMs, request.steps.from, request.steps.to];
    };
    expect(steps('off')).to.deep.equal([7000, 1, 3]);
    expect(steps('partial_end')).to.deep.equal([7000, 1, 3]);
    expect(steps('truncate')).to.deep.equal([0, 1, 3]);
    expect(steps('drop')).to.deep.equal([0, 2, 3]);
  });

  for (const [text, reason] of [
    ['query=up&start=0&end=60', 'parameters'],
    ['start=0&end=60&step=1', 'parameters'],
    ['query=up&start=yesterday&end=60&step=1', 'parameters'],
    ['query=up&start=2023-11-14T22:13:27.5000001Z&end=1800000000&step=60000', 'parameters'],
    ['query=up&start=0&end=60&step=0', 'parameters'],
    ['query=up&start=0&end=60&step=0.0001', 'parameters'],
    ['query=up&start=60&end=0&step=1', 'window'],
    ['query=up&start=0&end=11001&step=1', 'window'],
    ['query=up&start=0&end=60&step=1&stats=all', 'parameter-stats'],
    ['query=up&start=0&end=60&step=1&limit=5', 'parameter-limit'],
  ] as const) {
    it(`leaves ${text} to the backend`, () => {
      expect(read(text)).to.equal(reason);
    });
  }
});
