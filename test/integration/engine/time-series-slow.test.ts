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
      // Subqueries for Graphite contain the current second, which must not keep viewers apart.
      await setTimeout(1000);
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
      expect(queries).to.have.length(1);
    });
  });

for (const { name, provider, target, response: body } of CASES)
  describe(`a query whose result could be stored: ${name} [extended]`, function () {
    this.timeout(60_000);
    const graphite = serveModel(MODEL_GRAPHITE).listener;
    const hanging: ServerResponse[] = [];
    let hangs: (url: string) => boolean;
    const pool = new CachingPool({
      workers: 2,
      policy: { provider },
      origin: (request, response) => {
        if (hangs(request.url ?? '')) hanging.push(response);
        else if (provider === 'graphite') graphite(request, response);
        else response.end(body);
      },
    });

    before(() => pool.start());
    after(() => pool.close());

    it('is cancelled with its last client, and holds up no later client', async () => {
      // Graphite's first queries are preliminary ones.
      for (hangs of [() => true, (url: string) => !url.includes('format=raw')]) {
        const viewers = new AbortController();
        setMaxListeners(0, viewers.signal);
        pool.requestAll(VIEWERS, target, { signal: viewers.signal }).catch(() => undefined);
        await until(() => hanging.some(({ closed }) => !closed));
        viewers.abort();
        await until(() => hanging.every(({ closed }) => closed));
      }
      hangs = () => false;
      expect((await pool.sendRequest(target)).status).to.equal(200);
    });
  });

describe('a subquery whose response is not recorded [extended]', function () {
  this.timeout(60_000);
  const HEADS = { private: { 'cache-control': 'private' }, large: { 'content-length': 2 ** 27 } };
  const EMPTY = '{"status":"success","data":{"resultType":"matrix","result":[]}}';
  const subqueries: ServerResponse[] = [];
  const pool = new CachingPool({
    workers: 1,
    policy: { provider: 'prometheus', selfCheck: false },
    origin: ({ url = '' }, response) => {
      if (url.includes('start=60&')) return void response.end(EMPTY);
      subqueries.push(response);
      response.writeHead(200, url.includes('private') ? HEADS.private : HEADS.large).write('{');
    },
  });

  before(() => pool.start());
  after(() => pool.close());

  for (const kind of Object.keys(HEADS))
    it(`is cancelled, and the client gets the response to its own query: ${kind}`, async () => {
      const target = `/api/v1/query_range?query=${kind}&start=60&step=60`;
      await pool.sendRequest(`${target}&end=600`);
      expect((await pool.sendRequest(`${target}&end=1200`)).body).to.equal(EMPTY);
      const sent = subqueries.splice(0);
      expect(sent).to.have.length(1);
      await until(() => sent.every(({ closed }) => closed));
    });
});

describe('a response that another worker waits for [extended]', function () {
  this.timeout(60_000);
  let queries = 0;
  let release = Promise.resolve();
  const pool = new CachingPool({
    workers: 2,
    policy: { provider: 'prometheus', selfCheck: false },
    origin: ({ url = '', headers }, response) => {
      queries++;
      const id = String(headers['x-request-id']);
      const metric = { owner: `of-${id}` };
      const values = [[Number(/end=(\d+)/.exec(url)?.[1]), '1']];
      const data = { resultType: 'matrix', result: [{ metric, values }] };
      response.setHeader('set-cookie', `session=${id}`);
      if (url.includes('private')) response.setHeader('cache-control', 'private');
      void release.then(() =>
        response.end(
          JSON.stringify({
            status: 'success',
            data,
            ...(url.includes('warning') && { warnings: ['partial'] }),
          }),
        ),
      );
    },
  });

  before(() => pool.start());
  after(() => pool.close());

  it('is fetched once for each window of a query that has warned', async () => {
    const target = (start: number): string =>
      `/api/v1/query_range?query=warning_again&start=${start}&end=${start + 3600}&step=15`;
    // Each worker learns of the warning separately.
    await pool.requestAll(2 * VIEWERS, target(0));
    queries = 0;
    release = until(() => queries >= 2).then(() => setTimeout(1500));
    await Promise.all([15, 30].map((start) => pool.requestAll(VIEWERS, target(start))));
    expect(queries).to.equal(2);
  });

  for (const path of ['query_range', 'query'])
    for (const kind of ['recent', 'warning', 'private'])
      it(`is fetched once for those who may share it: ${path}, ${kind}`, async () => {
        const end = Math.floor(Date.now() / 15_000) * 15;
        const target = `/api/v1/${path}?query=${kind}&start=${end - 3600}&end=${end}&step=15`;
        queries = 0;
        release = until(() => queries >= 2).then(() => setTimeout(1500));
        const view = async (id: number): Promise<void> => {
          const { body, headers } = await pool.sendRequest(target, {
            headers: { 'x-request-id': id, 'x-scope-orgid': id % 2 },
          });
          const owner = Number(/of-(\d+)/.exec(body)?.[1]);
          expect(body.includes('partial')).to.equal(kind === 'warning');
          expect(owner % 2, 'the tenant').to.equal(id % 2);
          if (kind === 'private') expect(owner).to.equal(id);
          expect(headers['set-cookie']).to.deep.equal(owner === id ? [`session=${id}`] : undefined);
        };
        await Promise.all(Array.from({ length: 2 * VIEWERS }, (_, id) => view(id)));
        expect(queries).to.equal(kind === 'private' ? 2 * VIEWERS : 2);
      });
});
