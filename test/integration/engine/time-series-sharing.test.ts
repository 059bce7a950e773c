import type { OutgoingHttpHeaders } from 'node:http';

import { expect } from 'chai';

import { CachingPool } from '../../support/engine/caching-pool.js';
import { modelPrometheus } from '../../support/engine/model-prometheus.js';
import type { TestResponse } from '../../support/send-request.js';
import { until } from '../../support/until.js';

const START = 1_700_000_000;
const PATHS = {
  range: (name: string, end = START + 600) =>
    `/api/v1/query_range?query=${name}&start=${String(START)}&end=${String(end)}&step=15`,
  instant: (name: string) => `/api/v1/query?query=${name}&time=${String(START)}`,
};

const resultOf = ({ headers }: TestResponse): string =>
  /status=([\w-]+)/.exec(String(headers['x-trickster-result']))?.[1] ?? '';
/** The backend's label names the request for which it made the series. */
const ownerOf = ({ body }: TestResponse): string => /"job":"of-([^"]*)"/.exec(body)?.[1] ?? body;

describe('sharing of time series', function () {
  this.timeout(60_000);
  const { listener, faults } = modelPrometheus();
  /** The headers of the backend's responses. `$` stands for the sender's request ID. */
  let sent: Readonly<Record<string, string>> = {};
  let held: (() => void)[] | undefined;
  let received = 0;
  const pool = new CachingPool({
    workers: 1,
    origin: (request, response) => {
      received++;
      const owner = String(request.headers['x-request-id']);
      const respond = (): void => {
        for (const [name, value] of Object.entries(sent)) response.setHeader(name, value.replace('$', owner));
        if (request.url?.includes('query_range') === true) {
          faults.push((reply) => ({ status: 200, body: reply.replaceAll('"api"', `"of-${owner}"`) }));
          listener(request, response);
        } else response.end(`{"status":"success","data":{"job":"of-${owner}"}}`);
      };
      if (held) held.push(respond);
      else respond();
    },
    policy: { provider: 'prometheus', seriesIgnoredHeaders: ['x-build-*', 'x-scope-orgid'] },
  });
  let queries = 0;
  const newName = (): string => `up${String(++queries)}`;
  const send = (path: string, id: string, headers: OutgoingHttpHeaders = {}): Promise<TestResponse> =>
    pool.sendRequest(path, { headers: { 'x-request-id': id, ...headers } });

  /** Bob's request arrives while the backend works on Alice's. */
  async function sendTogether(path: string): Promise<readonly TestResponse[]> {
    const waiting: (() => void)[] = (held = []);
    const alice = send(path, 'alice');
    await until(() => waiting.length >= 1);
    held = undefined;
    const count = received;
    const bob = send(path, 'bob');
    // The only worker has read Bob's request by the time it has served a later one.
    await send('/-/ready', 'probe');
    expect(received - count, 'only the probe reaches the backend').to.equal(1);
    waiting[0]?.();
    return Promise.all([alice, bob]);
  }

  before(() => pool.start());
  after(() => pool.close());
  beforeEach(() => {
    sent = {};
  });

  for (const header of ['X-Scope-OrgID', 'AccountID', 'Cookie']) {
    it(`keeps the other paths of the route apart by ${header}`, async () => {
      sent = { 'cache-control': 'max-age=60' };
      const path = `/federate?match=${newName()}`;
      await send(path, 'alice', { [header]: 'a=1' });
      expect(ownerOf(await send(path, 'bob', { [header]: 'a=2' }))).to.equal('bob');
      expect(ownerOf(await send(path, 'nobody'))).to.equal('nobody');
      expect(ownerOf(await send(path, 'again', { [header]: 'a=1' }))).to.equal('alice');
    });
  }

  for (const [kind, pathOf] of Object.entries(PATHS)) {
    describe(`${kind} queries`, () => {
      for (const header of ['AccountID', 'X-Prom-Label-Policy', 'X-Api-Key', 'Accept', 'X-Scope-OrgID']) {
        it(`are kept apart by ${header}`, async () => {
          const path = pathOf(newName());
          await send(path, 'alice', { [header]: '1' });
          expect(ownerOf(await send(path, 'bob', { [header]: '2' }))).to.equal('bob');
          expect(ownerOf(await send(path, 'nobody'))).to.equal('nobody');
          expect(ownerOf(await send(path, 'again', { [header]: '1' }))).to.equal('alice');
        });
      }

      it('get their own request ID from the cache, if the backend echoes IDs', async () => {
        const idsOf = async (path: string): Promise<readonly unknown[]> => {
          const responses = [
            await send(path, 'alice'),
            await send(path, 'bob'),
            await send(path, 'carol'),
            await pool.sendRequest(path),
          ];
          expect(responses.slice(1).map(resultOf)).to.deep.equal(['hit', 'hit', 'hit']);
          return responses.map(({ headers }) => headers['x-request-id']);
        };
        expect(await idsOf(pathOf(newName()))).to.deep.equal([undefined, undefined, undefined, undefined]);
        sent = { 'X-Request-ID': '$' };
        expect(await idsOf(pathOf(newName()))).to.deep.equal(['alice', 'bob', 'carol', undefined]);
      });

      it("are shared among Grafana's panels, traces and load balancers", async () => {
        const path = pathOf(newName());
        const names = `User-Agent X-Dashboard-Uid X-Dashboard-Title X-Panel-Id X-Panel-Plugin-Id X-Query-Group-Id
          X-Datasource-Uid X-Grafana-Request-Id Traceparent X-B3-TraceId X-Amzn-Trace-Id X-Real-IP X-Build-Number`;
        const headersOf = (value: string): OutgoingHttpHeaders =>
          Object.fromEntries(names.split(/\s+/).map((name) => [name, value]));
        await send(path, 'alice', { 'x-a': '1', 'x-grafana-org-id': '1', ...headersOf('1'), accept: '*/*' });
        const response = await send(path, 'bob', { ...headersOf('2'), 'x-grafana-org-id': '1', 'x-a': '1' });
        expect(resultOf(response)).to.equal('hit');
      });

      for (const [header, value, reason] of [
        ['cache-control', 'max-age=60, Private', 'private'],
        ['cache-control', 'no-store', 'no-store'],
        ['cdn-cache-control', 'private', 'private'],
        ['vary', 'Origin, X-Request-ID', 'series-vary'],
        ['vary', '*', 'vary'],
      ] as const) {
        it(`are not stored with ${header}: ${value}`, async () => {
          const path = pathOf(newName());
          sent = { [header]: value };
          expect((await send(path, 'alice')).headers['cache-status']).to.include(`detail=${reason}`);
          expect(ownerOf(await send(path, 'bob'))).to.equal('bob');
        });
      }

      it('are stored if Vary names only headers of the key', async () => {
        const path = pathOf(newName());
        sent = { vary: 'Accept-Encoding, Origin, X-Team' };
        await send(path, 'alice', { 'x-team': 'a' });
        expect(ownerOf(await send(path, 'bob', { 'x-team': 'b' }))).to.equal('bob');
        expect(ownerOf(await send(path, 'carol', { 'x-team': 'a' }))).to.equal('alice');
      });

      it('do not pass a private response to a waiting request', async () => {
        sent = { 'cache-control': 'private' };
        expect((await sendTogether(pathOf(newName()))).map(ownerOf)).to.deep.equal(['alice', 'bob']);
      });

      it('do not pass a cookie to a waiting request', async () => {
        sent = { 'set-cookie': 'session=$' };
        const responses = await sendTogether(pathOf(newName()));
        expect(responses.map(ownerOf)).to.deep.equal(['alice', 'alice']);
        expect(responses.map(({ headers }) => headers['set-cookie'])).to.deep.equal([
          ['session=alice'],
          undefined,
        ]);
      });

      it('report the header that causes misses', async () => {
        const path = pathOf(newName());
        for (const nonce of ['1', '2', '3'])
          await send(path, 'alice', { [`x-${kind}-nonce`]: nonce, 'x-team': 'a' });
        const misses = await pool.pool.misses();
        expect(misses.find(({ reason }) => reason === `header-x-${kind}-nonce`)?.requests).to.equal(2);
      });
    });
  }

  it('gives the cookie of a partial fetch only to its own client', async () => {
    const name = newName();
    await send(PATHS.range(name), 'alice');
    sent = { 'set-cookie': 'session=$' };
    const longer = PATHS.range(name, START + 900);
    const responses = [await send(longer, 'alice'), await send(longer, 'bob'), await send(longer, 'carol')];
    expect(responses.map(resultOf)).to.deep.equal(['phit', 'hit', 'hit']);
    expect(responses.map(({ headers }) => headers['set-cookie'])).to.deep.equal([
      ['session=alice'],
      undefined,
      undefined,
    ]);
  });

  it('does not join a private part to stored series', async () => {
    const name = newName();
    await send(PATHS.range(name), 'alice');
    sent = { 'cache-control': 'private' };
    const { body } = await send(PATHS.range(name, START + 900), 'bob');
    expect(body).to.include('of-bob').and.not.include('of-alice');
  });
});
