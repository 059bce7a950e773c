import { expect } from 'chai';
import * as fc from 'fast-check';

import type { ProviderName } from '../../../src/shared/ir/cache-policy.js';
import { CachingPool } from '../../support/engine/caching-pool.js';
import { MODEL_CLICKHOUSE } from '../../support/engine/model-clickhouse.js';
import { type ModelDatabase, serveModel } from '../../support/engine/model-databases.js';
import { MODEL_GRAPHITE } from '../../support/engine/model-graphite.js';
import { MODEL_INFLUXDB } from '../../support/engine/model-influxdb.js';
import type { TestResponse } from '../../support/send-request.js';

interface Window {
  readonly from: number;
  readonly to: number;
  readonly step: number;
  readonly fill: string;
  /** Stands in a comment of the query. */
  readonly hint?: string;
}

interface Subject {
  readonly provider: ProviderName;
  readonly model: ModelDatabase;
  readonly path: string;
  readonly parametersOf: (window: Window) => Record<string, string>;
}

const SUBJECTS: readonly Subject[] = [
  {
    provider: 'influxdb',
    model: MODEL_INFLUXDB,
    path: '/query',
    parametersOf: ({ from, to, step, fill, hint = '' }) => {
      const where = `time >= ${String(from)}000ms and time <= ${String(to)}000ms`;
      return {
        q: `/* ${hint} */ SELECT sum(v), count(v) FROM m WHERE ${where} GROUP BY time(${String(step)}s), host ${fill}`,
        epoch: 's',
      };
    },
  },
  {
    provider: 'clickhouse',
    model: MODEL_CLICKHOUSE,
    path: '/',
    parametersOf: ({ from, to, step, hint = '' }) => ({
      query: `/* ${hint} */ SELECT intDiv(toUInt32(ts), ${String(step)}) * ${String(step)} AS t, host, sum(v) FROM m WHERE ts >= toDateTime(${String(from)}) AND ts < toDateTime(${String(to)}) GROUP BY t, host ORDER BY t, host`,
    }),
  },
  {
    provider: 'graphite',
    model: MODEL_GRAPHITE,
    path: '/render',
    parametersOf: ({ from, to, step }) => ({
      target: 'm.*',
      from: String(from),
      until: String(to),
      format: 'json',
      ...(step > 20 && { maxDataPoints: String(Math.max(2, Math.floor((to - from) / step))) }),
    }),
  },
];

/** Where a response begins and ends when a window cuts its first and last bucket. */
const ALIGNMENTS = [
  ['truncate', 'before', 'before'],
  ['drop', 'after', 'before'],
  ['partial', 'there', 'there'],
  ['partial_start', 'there', 'before'],
  ['partial_end', 'after', 'there'],
] as const;

const windows = fc.array(
  fc.record({
    back: fc.integer({ min: 0, max: 9000 }),
    length: fc.integer({ min: 60, max: 9000 }),
    step: fc.constantFrom(20, 60, 300),
    fill: fc.constantFrom('', 'fill(none)', 'fill(0)'),
    isNow: fc.boolean(),
  }),
  { minLength: 4, maxLength: 10 },
);

for (const { provider, model, path, parametersOf } of SUBJECTS) {
  describe(`stored series of ${provider}`, function () {
    this.timeout(60_000);
    const server = serveModel(model);
    const pool = new CachingPool({ workers: 2, origin: server.listener, policy: { provider } });

    before(() => pool.start());
    after(() => pool.close());
    beforeEach(() => {
      server.requests.length = 0;
      server.faults.length = 0;
    });

    const sendRequest = (window: Window): Promise<TestResponse> =>
      pool.sendRequest(`${path}?${new URLSearchParams(parametersOf(window)).toString()}`);
    const ownResponse = (window: Window): string =>
      model.responseFor({ parameters: new URLSearchParams(parametersOf(window)), body: '' }, Date.now());
    const textOf = ({ body }: TestResponse): string => Buffer.from(body, 'latin1').toString();

    it('serves any windows as the database alone would', async () => {
      let stored = 0;
      await fc.assert(
        fc.property(windows, async (requests) => {
          for (const { back, length, step, fill, isNow } of requests) {
            const to = Math.floor(Date.now() / 1000) - (isNow ? 0 : back);
            const window = { from: to - length, to, step, fill };
            const before = ownResponse(window);
            const response = await sendRequest(window);
            if (/status=p?hit/.test(String(response.headers['x-trickster-result']))) stored += 1;
            expect([before, ownResponse(window)], JSON.stringify(window)).to.include(textOf(response));
          }
        }),
        { numRuns: 25 },
      );
      expect(stored).to.be.greaterThan(20);
    });

    it('fetches only what is missing when a dashboard refreshes', async () => {
      // Earlier than everything that is requested above.
      const to = Math.floor(Date.now() / 3_600_000) * 3600 - 8 * 3600;
      const window = { from: to - 3600, to, step: 20, fill: 'fill(none)' };
      await sendRequest(window);
      const moved = { ...window, from: window.from + 60, to: to + 60 };
      const { headers, body } = await sendRequest(moved);
      const result = String(headers['x-trickster-result']);
      expect(result, String(headers['cache-status'])).to.match(/status=phit/);
      const fetched = [...result.matchAll(/(\d+)-(\d+)/g)].map(([, from, end]) => Number(end) - Number(from));
      expect(Math.max(...fetched)).to.be.at.most(80_000);
      expect(Buffer.from(body, 'latin1').toString()).to.equal(ownResponse(moved));
    });

    for (const [mode, starts, ends] of provider === 'graphite' ? [] : ALIGNMENTS) {
      it(`responds ${mode} as the database responds for these buckets`, async () => {
        // In the midst of a bucket at both ends.
        const to = Math.floor(Date.now() / 3_600_000) * 3600 - 16 * 3600 + 130;
        const window = { from: to - 1200, to, step: 300, fill: '' };
        const bucketOf = (seconds: number): number => Math.floor(seconds / 300) * 300;
        const from = {
          before: bucketOf(window.from),
          there: window.from,
          after: bucketOf(window.from) + 300,
        };
        const until = { there: to, before: bucketOf(to) - 1 };
        const expected = ownResponse({ ...window, from: from[starts], to: until[ends] });
        for (const time of ['first', 'second'])
          expect(
            textOf(await sendRequest({ ...window, hint: `trickster-step-align:${mode}` })),
            time,
          ).to.equal(expected);
      });
    }

    it('never keeps a response that is not whole, and hands it on as it is', async () => {
      const to = Math.floor(Date.now() / 3_600_000) * 3600 - 12 * 3600;
      const faults = {
        // Cut behind a line, a table would be a whole one with fewer rows.
        cut: (response: string) => response.slice(0, response.length / 2 + 3).trimEnd(),
        html: () => '<html>',
        error: () => '{"results":[{"statement_id":0,"error":"timeout"}]}',
        partial: (response: string) =>
          response.replace(']}]}]}', '],"partial":true}]}]}').replace(/\n$/, '\nCode: 241'),
      };
      for (const [index, [name, fault]] of Object.entries(faults).entries()) {
        const window = { from: to - 1200 * (index + 2), to: to - 1200 * (index + 1), step: 20, fill: '' };
        const right = ownResponse(window);
        if (fault(right) === right) continue;
        // More than any of them needs for one response.
        server.faults.push(fault, fault, fault, fault);
        const wrong = textOf(await sendRequest(window));
        server.faults.length = 0;
        expect(wrong, name).to.equal(fault(right));
        expect(textOf(await sendRequest(window)), name).to.equal(right);
      }
    });
  });
}
