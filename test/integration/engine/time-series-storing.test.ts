import { expect } from 'chai';

import { StoringReport } from '../../../src/engine/cache/admin/storing-report.js';
import { CachingPool } from '../../support/engine/caching-pool.js';
import { modelPrometheus } from '../../support/engine/model-prometheus.js';
import { until } from '../../support/until.js';

describe('what is known of storing where a policy names a provider', function () {
  this.timeout(60_000);
  const origin = modelPrometheus().listener;
  const pool = new CachingPool({ workers: 2, origin, policy: { provider: 'prometheus' } });
  const report = new StoringReport(pool.pool.bus);

  before(() => pool.start());
  after(() => pool.close());

  const sendRequest = (query: string): Promise<unknown> =>
    pool.sendRequest(`/api/v1/query_range?query=${query}&start=1700000000&end=1700000600&step=15`);
  const refusals = (): readonly (string | undefined)[] => report.states.map(({ refusal }) => refusal);

  it('is why queries are left to the backend, until series are stored', async () => {
    for (let i = 0; i < 32; i++) await sendRequest(`novel(up_${String(i)})`);
    await until(() => refusals().includes('function-novel'));
    await sendRequest('up');
    await until(() => refusals().includes(undefined));
    expect(refusals()).to.deep.equal([undefined]);
  });

  it('is no promise for points that may still change', async () => {
    const now = Math.floor(Date.now() / 1000);
    const output = async (start: number): Promise<string> => {
      const response = await pool.sendRequest(
        `/api/v1/query_range?query=edge&start=${String(start)}&end=${String(now)}&step=15`,
      );
      return String(response.headers['cache-status']);
    };
    expect(await output(now - 60)).to.equal('trickster-gateway; fwd=uri-miss; detail=volatile');
    expect(await output(now - 600)).to.equal('trickster-gateway; fwd=uri-miss; stored');
    expect(await output(now - 600)).to.equal('trickster-gateway; fwd=partial; detail=volatile');
  });

  it('is shown as series, not as responses that are old', async () => {
    await sendRequest('shown');
    const { stored, series } = await pool.pool.inspect(
      'http://a.test/api/v1/query_range?query=shown&start=1700000000&end=1700000600&step=15',
    );
    expect(stored).to.deep.equal([]);
    expect(series?.objects).to.be.greaterThan(0);
    const { largest } = await pool.pool.survey({ most: 100 });
    expect(largest.map(({ query }) => query)).to.include('shown');
  });
});
