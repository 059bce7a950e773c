import { expect } from 'chai';

import { windowDependence } from '../../../../src/engine/time-series/prometheus/window-dependence.js';

const INDEPENDENT = { splittable: true, lookaheadMs: 0, pinnedMs: undefined };

describe('windowDependence', () => {
  for (const query of [
    'up',
    'sum by (job) (rate(http_requests_total{code=~"5..", path!=\'/a(b)\'}[5m])) / on(job) group_left() x',
    'max_over_time(rate(x[1m])[30m:15s]) offset 5m',
    'SUM(x) BY (start) or vector(1e-3)',
    'start + end{range="range()"}',
    'job:latency:p99 # end()',
    'x[1h30m:] > bool 0x1F',
    'count_values("v", `a\\(`)',
    'topk(3, -x ^ 2) unless (y)',
    'sum by (a.b) (rate(http.server.duration[5m])) * .5',
    'température{città="a"} + 温度2 + a.smoothed',
  ]) {
    it(`finds that nothing in ${query} depends on the window`, () => {
      expect(windowDependence(query)).to.deep.equal(INDEPENDENT);
    });
  }

  for (const [query, reason] of [
    ['x @ end()', 'at-modifier'],
    ['rate(x[5m] @ start())', 'at-modifier'],
    ['end ( ) - x', 'function-end'],
    ['running_sum(x)', 'function-running_sum'],
    ['a.rate(x[1m])', 'function-a-rate'],
    ['a温度b(x)', 'function-a-b'],
    ['a.b @ end()', 'at-modifier'],
    ['x[range()]', 'function-range'],
    ['x offset (5m)', 'function-offset'],
    ['x @ "1"', 'at-modifier'],
    ['x offset -foo', 'offset'],
    ['x{a="b', 'query-not-understood'],
    ['x ? y', 'query-not-understood'],
    ['x{a="b\n"}', 'query-not-understood'],
  ] as const) {
    it(`does not cut ${JSON.stringify(query)}`, () => {
      expect(windowDependence(query)).to.deep.equal({ splittable: false, reason });
    });
  }

  it('knows what depends on the window only in MetricsQL', () => {
    for (const query of ['x DEFAULT 0', 'limitk(1, x)', '(x, y)', 'sum((x{a="b"}, y))', 'z or (x, y)'])
      expect(windowDependence(query), query).to.include({ dependsInMetricsql: true });
    for (const query of ['histogram_quantile(0.7, x)', 'histogram_fraction(0, 5, x)', 'histogram_avg(x)'])
      expect(windowDependence(query), query).to.include({ dependsInMetricsql: true });
    for (const query of ['(x{a="b", if="c"})', 'topk by (a, b) (1, x)', '(x / on (a, b) clamp(y, 1, 2))'])
      expect(windowDependence(query), query).to.have.all.keys('splittable', 'lookaheadMs', 'pinnedMs');
  });

  it('reports which data after its own time a step may read', () => {
    expect(windowDependence('rate(x[5m] offset -10m) - (y offset -1h30m)')).to.include({
      lookaheadMs: 6_000_000,
    });
    expect(windowDependence('x @ 1700000000.5 + y @ -5 + z @ 1600000000')).to.include({
      pinnedMs: 1_700_000_000_500,
    });
  });
});
