import { expect } from 'chai';
import * as fc from 'fast-check';

import { CachingPool } from '../../support/engine/caching-pool.js';
import { modelResponse, modelPrometheus } from '../../support/engine/model-prometheus.js';
import type { TestResponse } from '../../support/send-request.js';

const RANGE = '/api/v1/query_range';
/** Long settled. */
const THEN = 1_700_000_000;

interface Window {
  readonly query: string;
  readonly start: number;
  readonly end: number;
  readonly step: number;
}

const parametersOf = (window: Window): URLSearchParams =>
  new URLSearchParams(Object.entries(window).map(([name, value]): [string, string] => [name, String(value)]));

describe('time series', function () {
  this.timeout(60_000);
  const prometheus = modelPrometheus();
  const pool = new CachingPool({
    workers: 2,
    origin: prometheus.listener,
    policy: { provider: 'prometheus' },
  });

  before(() => pool.start());
  after(() => pool.close());
  beforeEach(() => {
    prometheus.requests.length = 0;
    prometheus.faults.length = 0;
  });

  const sendRequest = (window: Window, isPost = false): Promise<TestResponse> => {
    const text = parametersOf(window).toString();
    const headers = {
      'content-type': 'application/x-www-form-urlencoded',
      'content-length': String(text.length),
    };
    return isPost
      ? pool.sendRequest(RANGE, { method: 'POST', headers, body: text })
      : pool.sendRequest(`${RANGE}?${text}`);
  };
  const resultOf = ({ headers }: TestResponse): string => String(headers['x-trickster-result']);

  it('serves any windows as the backend alone would', async () => {
    const window = fc.record({
      query: fc.constantFrom('up', 'rate(up[5m])', 'up @ end()'),
      from: fc.integer({ min: 0, max: 4000 }),
      points: fc.integer({ min: 0, max: 1500 }),
      step: fc.constantFrom(15, 60, 7, 0.5),
      phase: fc.constantFrom(0, 0, 0, 3, 0.25),
      isPost: fc.boolean(),
      isNow: fc.boolean(),
    });
    await fc.assert(
      fc.property(fc.array(window, { minLength: 3, maxLength: 8 }), async (windows) => {
        for (const { query, from, points, step, phase, isPost, isNow } of windows) {
          const now = Math.floor(Date.now() / 1000 / step) * step;
          const start = (isNow ? now - points * step : Math.floor((THEN + from * 15) / step) * step) + phase;
          const requests = { query, start, end: start + points * step, step };
          const before = modelResponse(parametersOf(requests), Date.now());
          const response = await sendRequest(requests, isPost);
          const possible = [before, modelResponse(parametersOf(requests), Date.now())];
          expect(response.status).to.equal(200);
          expect(possible, JSON.stringify(requests)).to.include(
            Buffer.from(response.body, 'latin1').toString(),
          );
        }
      }),
      { numRuns: 25 },
    );
  });

  it('fetches only what is missing, whichever worker is queried', async () => {
    const first = { query: 'missing', start: THEN, end: THEN + 15 * 99, step: 15 };
    expect(resultOf(await sendRequest(first))).to.match(
      /^engine=DeltaProxyCache; status=kmiss; fetched=\[1700000000000-1700001485000\]$/,
    );
    for (let i = 0; i < 6; i++)
      expect(resultOf(await sendRequest(first))).to.equal('engine=DeltaProxyCache; status=hit');
    expect(resultOf(await sendRequest({ ...first, start: THEN + 15 * 50, end: THEN + 15 * 109 }))).to.match(
      /status=phit/,
    );
    expect(prometheus.requests).to.deep.equal([100, 10]);
  });

  it('fetches at most once in each worker for what many want at the same time', async () => {
    const window = { query: 'together', start: THEN, end: THEN + 600, step: 15 };
    const responses = await Promise.all(Array.from({ length: 50 }, () => sendRequest(window)));
    expect(new Set(responses.map(({ body }) => body)).size).to.equal(1);
    // On a busy machine, the other worker repeats a fetch that is late, or that ends just after its lookup.
    expect(prometheus.requests.join()).to.be.oneOf(['41', '41,41']);
  });

  it('never keeps a response that is not whole, and hands it on as it is', async () => {
    const faults = {
      warnings: (response: string) => response.replace(/\}$/, ',"warnings":["a store is away"]}'),
      error: () => '{"status":"error","errorType":"execution","error":"no"}',
      cut: (response: string) => response.slice(0, 200),
      html: () => '<html>',
      empty: () => '',
    };
    for (const [name, fault] of Object.entries(faults)) {
      const window = { query: `fault_${name}`, start: THEN, end: THEN + 600, step: 15 };
      const give = (response: string): { status: number; body: string } => ({
        status: 200,
        body: fault(response),
      });
      prometheus.faults.push(give);
      const right = modelResponse(parametersOf(window), Date.now());
      expect((await sendRequest(window)).body, name).to.equal(Buffer.from(fault(right)).toString('latin1'));
      expect(Buffer.from((await sendRequest(window)).body, 'latin1').toString(), name).to.equal(right);
    }
  });
});
