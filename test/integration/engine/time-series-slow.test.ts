import { setMaxListeners } from 'node:events';
import type { ServerResponse } from 'node:http';
import { setTimeout } from 'node:timers/promises';

import { expect } from 'chai';

import { CachingPool } from '../../support/engine/caching-pool.js';
import { SAMPLE_QUERIES } from '../../support/engine/sample-queries.js';
import { MODEL_GRAPHITE } from '../../support/engine/model-graphite.js';
import { serveModel } from '../../support/engine/model-databases.js';
import { until } from '../../support/until.js';

/** Enough for both workers to get some. */
const VIEWERS = 12;

const CASES = [
  ...['PromQL', 'InfluxQL', 'SQL with tabs', 'Graphite'].map((name) => {
    const { provider, request, text, response } = SAMPLE_QUERIES[name]!;
    const { path, search = '' } = request(text);
    return { name, provider, target: `${path}?${search}`, response };
  }),
  {
    name: 'an instant query',
    provider: 'prometheus',
    target: '/api/v1/query?query=up&time=60',
    response: '{"status":"success","data":[]}',
  } as const,
];

for (const { name, provider, target, response: body } of CASES)
  describe(`a slow database and two workers: ${name} [extended]`, function () {
    this.timeout(60_000);
    const graphite = serveModel(MODEL_GRAPHITE).listener;
    let queries: ServerResponse[];
    let held: (() => void)[] | undefined;
    const pool = new CachingPool({
      workers: 2,
      // The points are too old to be stored, so only waiting requests can use a result.
      policy: { provider, retentionMs: 1000 },
      origin: (request, response) => {
        const respond = (): void => {
          if (provider === 'graphite') graphite(request, response);
          else response.end(body);
        };
        const isPreliminary = request.url?.includes('format=raw') === true;
        if (!isPreliminary) queries.push(response);
        if (held && !isPreliminary) held.push(respond);
        else respond();
      },
    });
    const view = (count: number): AbortController => {
      const viewers = new AbortController();
      setMaxListeners(0, viewers.signal);
      pool.requestAll(count, target, { signal: viewers.signal }).catch(() => undefined);
      return viewers;
    };

    before(() => pool.start());
    after(() => pool.close());
    beforeEach(() => {
      [queries, held] = [[], []];
    });

    it('cancels a query when its last client leaves', async () => {
      const first = view(1);
      await until(() => queries.length === 1);
      const others = view(VIEWERS);
      // Both pauses outlast several checks of the demand.
      await setTimeout(1000);
      first.abort();
      await setTimeout(500);
      expect(queries.map(({ closed }) => closed)).to.deep.equal([false]);
      others.abort();
      await until(() => queries.every(({ closed }) => closed));
    });

    it('sends no copy of a query while many clients wait', async () => {
      const responses = pool.requestAll(VIEWERS, target);
      await until(() => queries.length > 0);
      await setTimeout(2500);
      expect(queries).to.have.length(1);
      held?.[0]?.();
      held = undefined;
      expect(new Set((await responses).map(({ status }) => status))).to.deep.equal(new Set([200]));
    });
  });
