/** Promises of the manual that no test of a single feature covers. See `test/safety-promises.yaml`. */
import { expect } from 'chai';

import { AccessFixture, type FixtureRequest } from '../../support/access/access-fixture.js';
import { until } from '../../support/until.js';

describe('a running gateway', () => {
  const fixture = new AccessFixture();
  const received: string[] = [];
  const countOf = (url: string): number => received.filter((one) => one === url).length;
  const send = (name: string, path: string, rest: Partial<FixtureRequest> = {}) =>
    fixture.send({ host: `${name}.test`, path, ...rest });

  before(async () => {
    fixture.service('app', ({ url = '', headers, socket }, response) => {
      received.push(url);
      if (headers['x-fault'] === 'reset') socket.destroy();
      else if (headers['x-fault'] !== 'hang')
        response
          .writeHead(Number(headers['x-status'] ?? 200), {
            'cache-control': 'public, max-age=600',
            connection: 'close',
          })
          .end();
    });
    fixture.route('retry', [{ retry: { attempts: 2, codes: [500, 508] } }]);
    fixture.route('timeout', [{ retry: { attempts: 2 }, timeouts: { backendRequest: '1s' } }]);
    fixture.route('cache');
    fixture.cache('cache', {
      bypass: { headers: ['Authorization'] },
      freshness: { statusTTLs: { 502: '10m', 503: '10m' } },
    });
    await fixture.start();
  });

  after(() => fixture.stop());

  it('never retries a POST that the backend may have processed', async () => {
    const reset = { headers: { 'x-fault': 'reset' } };
    await send('retry', '/get', reset);
    await send('retry', '/post', { ...reset, method: 'POST', body: 'a' });
    expect([countOf('/get'), countOf('/post')]).to.deep.equal([3, 1]);
    const { status } = await send('timeout', '/hang', {
      headers: { 'x-fault': 'hang' },
      method: 'POST',
      body: 'a',
    });
    expect(status).to.equal(504);
    expect(countOf('/hang')).to.be.at.most(1);
  });

  it('never retries a 508', async () => {
    for (const status of ['500', '508'])
      await send('retry', `/${status}`, { headers: { 'x-status': status } });
    expect([countOf('/500'), countOf('/508')]).to.deep.equal([3, 1]);
  });

  it('never stores its own error response', async () => {
    expect((await send('cache', '/error', { headers: { 'x-fault': 'reset' } })).status).to.equal(503);
    expect((await send('cache', '/error')).status).to.equal(200);
  });

  it('never stores the response to a POST, or to a request with a header in bypass', async () => {
    const requests = {
      '/form': { method: 'POST', body: 'a' },
      '/image': { headers: { authorization: 'Bearer a' } },
    };
    for (const [path, first] of Object.entries(requests)) {
      for (const request of [first, {}, {}]) await send('cache', path, request);
      expect(countOf(path), path).to.equal(2);
    }
  });

  it('never uses a host or path as a label of a metric', async () => {
    await send('cache', '/confidential', { headers: { 'x-status': '300' } });
    await send('confidential', '/');
    let metrics = '';
    // A worker counts a request after its response has left.
    await until(async () => {
      metrics = await (await fetch(`http://127.0.0.1:${fixture.metricsPort}/metrics`)).text();
      return [/requests_total\{.*"3xx".* [1-9]/, /requests_total\{.*"4xx".* [1-9]/].every((count) =>
        count.test(metrics),
      );
    });
    expect(metrics).not.to.match(/confidential|cache\.test/);
  });
});
