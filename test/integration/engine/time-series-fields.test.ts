import { expect } from 'chai';

import { CachingPool } from '../../support/engine/caching-pool.js';
import { modelPrometheus } from '../../support/engine/model-prometheus.js';
import type { TestResponse } from '../../support/send-request.js';

const WINDOW = 'start=1700000000&end=1700003600&step=15';

describe('fields of queries', function () {
  this.timeout(60_000);
  const { listener, faults } = modelPrometheus();
  const pool = new CachingPool({
    workers: 1,
    origin: (request, response) => {
      const { origin } = request.headers;
      if (origin !== undefined) response.setHeader('access-control-allow-origin', origin);
      listener(request, response);
    },
    policy: { provider: 'prometheus', explain: true, bypassHeaders: ['x-live'] },
  });

  before(() => pool.start());
  after(() => pool.close());

  const sendRequest = (path: string, origin?: string): Promise<TestResponse> =>
    pool.sendRequest(path, { headers: origin === undefined ? {} : { origin } });
  const resultOf = async (path: string, headers: Record<string, string>): Promise<string | undefined> =>
    /status=[\w-]+/.exec(
      String((await pool.sendRequest(path, { headers })).headers['x-trickster-result']),
    )?.[0];

  for (const path of [`/api/v1/query_range?query=up&${WINDOW}`, `/api/v1/labels?${WINDOW}`]) {
    it(`let pages of the requesting origin read ${path}`, async () => {
      for (const origin of ['http://grafana.test', 'http://other.test', undefined]) {
        const responses = [
          await sendRequest(path, origin),
          await sendRequest(path, origin),
          await sendRequest(path, origin),
        ];
        expect(responses.map(({ headers }) => headers['access-control-allow-origin'])).to.deep.equal([
          origin,
          origin,
          origin,
        ]);
        expect(responses.at(-1)?.headers['x-trickster-result']).to.match(
          /status=hit; reason=fresh; cache=default; key=[\w-]{8}$/,
        );
      }
    });
  }

  // A part in the midst of what is stored.
  for (const [name, path, part] of [
    [
      'points',
      '/api/v1/query_range?query=renewed&start=1700000000&end=1700009000&step=15',
      'start=1700003000&end=1700003300',
    ],
    [
      'names',
      '/api/v1/labels?match=renewed&start=1700000000&end=1700003600&step=15',
      'start=1700000000&end=1700003600',
    ],
  ] as const) {
    it(`renew stored ${name} when a client wants no stored response`, async () => {
      faults.push((reply) => ({ status: 200, body: reply.replaceAll('"api"', '"old"') }));
      expect((await sendRequest(path)).body).to.include('"old"');
      const small = path.replace(/start=\d+&end=\d+/, part);
      expect((await sendRequest(small)).body).to.include('"old"');
      for (const headers of [{ 'cache-control': 'no-cache' }, {}]) {
        const { body } = await pool.sendRequest(small, { headers });
        expect(body).to.include('"api"').and.not.include('"old"');
      }
    });
  }

  it('keep a query away from the store', async () => {
    const path = `/api/v1/query_range?query=away&${WINDOW}`;
    await sendRequest(path);
    expect(await resultOf(path, { 'x-live': '1' })).to.equal('status=proxy-only');
    expect(await resultOf(path, { 'cache-control': 'no-store' })).to.equal('status=proxy-only');
    expect(await resultOf(path, {})).to.equal('status=hit');
  });
});
