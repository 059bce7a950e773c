import { gzipSync, zstdCompressSync } from 'node:zlib';

import { expect } from 'chai';

import { CachingPool } from '../../support/engine/caching-pool.js';
import { modelResponse, modelPrometheus } from '../../support/engine/model-prometheus.js';
import type { TestResponse } from '../../support/send-request.js';

/** Long settled. */
const THEN = 1_700_000_000;

describe('time series when the backend fails', function () {
  this.timeout(60_000);
  const prometheus = modelPrometheus();
  const compressors = { zstd: zstdCompressSync, gzip: gzipSync };
  const compressing: typeof prometheus.listener = (request, response) => {
    const accepted = String(request.headers['accept-encoding']);
    const coding = accepted.includes('zstd') ? 'zstd' : 'gzip';
    if (!accepted.includes(coding)) {
      prometheus.listener(request, response);
      return;
    }
    const parameters = new URLSearchParams((request.url ?? '').split('?')[1]);
    prometheus.requests.push(-1);
    response.writeHead(200, { 'content-type': 'application/json', 'content-encoding': coding });
    response.end(compressors[coding](modelResponse(parameters, Date.now())));
  };
  const pool = new CachingPool({ workers: 1, origin: compressing, policy: { provider: 'prometheus' } });
  const partial = new CachingPool({
    workers: 1,
    origin: prometheus.listener,
    policy: { provider: 'prometheus', servePartial: true },
  });

  before(async () => {
    await pool.start();
    await partial.start();
  });
  after(async () => {
    await pool.close();
    await partial.close();
  });
  beforeEach(() => {
    prometheus.requests.length = 0;
    prometheus.faults.length = 0;
  });

  const parametersOf = (query: string, points: number): URLSearchParams =>
    new URLSearchParams({
      query,
      start: String(THEN),
      end: String(THEN + 15 * (points - 1)),
      step: '15',
    });
  const sendRequest = (
    from: CachingPool,
    query: string,
    points: number,
    headers = {},
  ): Promise<TestResponse> =>
    from.sendRequest(`/api/v1/query_range?${parametersOf(query, points).toString()}`, { headers });
  const rightResponse = (query: string, points: number): string =>
    Buffer.from(modelResponse(parametersOf(query, points), Date.now())).toString('latin1');
  const DOWN = { status: 503, body: '{"status":"error","errorType":"unavailable","error":"no"}' };

  it('serves what is wholly stored, and repeats the error where half of it is missing', async () => {
    await sendRequest(pool, 'down', 40);
    prometheus.faults.push(() => DOWN);
    expect((await sendRequest(pool, 'down', 20)).body).to.equal(rightResponse('down', 20));
    const half = await sendRequest(pool, 'down', 60);
    expect([half.status, half.body]).to.deep.equal([DOWN.status, DOWN.body]);
    expect((await sendRequest(pool, 'down', 60)).body).to.equal(rightResponse('down', 60));
    expect(prometheus.requests).to.deep.equal([40, 20, 20]);
  });

  it('serves the stored half with a warning where that is wanted, and never takes it for the whole', async () => {
    await sendRequest(partial, 'partial', 40);
    prometheus.faults.push(() => DOWN);
    const half = await sendRequest(partial, 'partial', 60);
    expect(half.status).to.equal(200);
    expect(half.headers['x-trickster-result']).to.match(
      /status=phit; failed=\[1700000600000-1700000885000\]$/,
    );
    expect(half.body.startsWith(rightResponse('partial', 40).slice(0, -1))).to.equal(true);
    expect(half.body).to.match(/,"warnings":\["[^"]+"\]\}$/);
    expect((await sendRequest(partial, 'partial', 60)).body).to.equal(rightResponse('partial', 60));

    prometheus.faults.push(() => DOWN);
    expect((await sendRequest(partial, 'nothing', 60)).status).to.equal(503);
  });

  it('fetches the whole range after a warning, until a response has none', async () => {
    await sendRequest(pool, 'warned', 40);
    const warn = (reply: string): { status: number; body: string } => ({
      status: 200,
      body: reply.replace(/\}$/, ',"warnings":["a store is away"]}'),
    });
    prometheus.faults.push(warn, warn);
    const warned = await sendRequest(pool, 'warned', 60);
    expect(warned.body).to.equal(
      rightResponse('warned', 60).replace(/\}$/, ',"warnings":["a store is away"]}'),
    );
    prometheus.faults.push(warn);
    expect((await sendRequest(pool, 'warned', 61)).body).to.include('a store is away');
    for (const points of [30, 60, 70])
      expect((await sendRequest(pool, 'warned', points)).body).to.equal(rightResponse('warned', points));
    expect(prometheus.requests).to.deep.equal([40, 20, 60, 61, 60, 10]);
  });

  for (const coding of ['gzip', 'zstd']) {
    it(`hands on what the backend has compressed with ${coding}, and stores it as it was before`, async () => {
      const first = await sendRequest(pool, coding, 200, { 'accept-encoding': `${coding}, br` });
      expect(first.headers['content-encoding']).to.equal(coding);
      const { headers, body } = await sendRequest(pool, coding, 200);
      // Who comes before it is decoded waits for that.
      expect(headers['x-trickster-result']).to.match(/^engine=DeltaProxyCache; status=(proxy-)?hit$/);
      expect(body).to.equal(rightResponse(coding, 200));
      expect(prometheus.requests).to.deep.equal([-1]);
    });
  }
});
