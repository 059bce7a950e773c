import { expect } from 'chai';
import { Registry } from 'prom-client';

import { registerTraffic } from '../../../src/shared/telemetry/traffic-metrics.js';
import { trafficText } from '../../../src/shared/telemetry/traffic-text.js';
import { CachingPool } from '../../support/engine/caching-pool.js';
import { modelPrometheus } from '../../support/engine/model-prometheus.js';
import { until } from '../../support/until.js';

/** Long settled. */
const THEN = 1_700_000_000;

describe('metrics of time series', function () {
  this.timeout(60_000);
  const pool = new CachingPool({
    workers: 2,
    origin: modelPrometheus().listener,
    policy: { provider: 'prometheus', maxQueryPoints: 200, selfCheck: false },
  });

  before(() => pool.start());
  after(() => pool.close());

  it('report how many steps were stored, how many were fetched, and which queries were refused', async () => {
    const sendRequest = async (points: number): Promise<number> => {
      const end = THEN + 15 * (points - 1);
      return (await pool.sendRequest(`/api/v1/query_range?query=up&step=15&start=${THEN}&end=${end}`)).status;
    };
    expect([
      await sendRequest(100),
      await sendRequest(100),
      await sendRequest(110),
      await sendRequest(300),
    ]).to.deep.equal([200, 200, 200, 400]);
    const registry = new Registry();
    registerTraffic(registry, pool.pool);
    const expected = [
      'trickster_proxy_points_total{cache_status="hit"} 200',
      'trickster_proxy_points_total{cache_status="kmiss"} 110',
      'trickster_proxy_query_range_rejected_total 1',
    ];
    // A worker counts the points of a hit after it has sent them.
    await until(async () => {
      const lines = (await registry.metrics()).split('\n');
      return expected.every((line) => lines.includes(line));
    });
    // The second fetch is the cache's own.
    await until(() =>
      /^trickster_backend_requests_total\{.*2xx"\} 2$/m.test([...trafficText(pool.pool)].join('')),
    );
  });
});
