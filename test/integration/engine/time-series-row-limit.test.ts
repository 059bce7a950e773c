import { expect } from 'chai';

import { MAX_SERIES } from '../../../src/engine/time-series/row-limit.js';
import { CachingPool } from '../../support/engine/caching-pool.js';

const START = 1_700_000_040;

describe('a Prometheus result above the row limit', () => {
  let fetches = 0;
  const pool = new CachingPool({
    workers: 1,
    policy: { provider: 'prometheus' },
    origin: (request, response) => {
      fetches++;
      const end = Number(new URLSearchParams(request.url?.split('?')[1]).get('end'));
      const result = Array.from({ length: end > START + 600 ? MAX_SERIES + 1 : 1 }, (_, index) => ({
        metric: { a: String(index) },
        values: [[end, '1']],
      }));
      response.setHeader('content-type', 'application/json');
      response.end(JSON.stringify({ status: 'success', data: { resultType: 'matrix', result } }));
    },
  });
  before(() => pool.start());
  after(() => pool.close());

  async function refresh(
    query: string,
    minutes: number,
  ): Promise<readonly [fetches: number, isProxied: boolean]> {
    fetches = 0;
    const target = `/api/v1/query_range?query=${query}&start=${START}&end=${START + 60 * minutes}&step=60`;
    const { status, headers } = await pool.sendRequest(target);
    expect(status).to.equal(200);
    return [fetches, String(headers['cache-status']).includes('detail=too-many-rows')];
  }

  it('is fetched once for each refresh after the first, while a shorter window stays cached', async () => {
    await refresh('a.b', 10);
    expect(await refresh('a.b', 60)).to.deep.equal([2, true]);
    for (let count = 0; count < 2; count++) expect(await refresh('a.b', 60)).to.deep.equal([1, true]);
    expect(await refresh('a.b', 10)).to.deep.equal([0, false]);
  });

  it('is reported from the second refresh on if nothing was stored', async () => {
    await refresh('c', 60);
    await refresh('d', 10);
    expect(await refresh('c', 60)).to.deep.equal([1, true]);
  });
});
