import { expect } from 'chai';
import { purgeRequest } from '../../support/purge-request.js';
import { until } from '../../support/until.js';
import { CachingPool } from '../../support/engine/caching-pool.js';
import { routeHitsOf } from '../../../src/engine/runtime/workers/route-hits.js';

/** Enough new connections that each of two workers gets some. */
const SOME = 40;

describe('the cache of two workers', function () {
  this.timeout(30_000);
  let fixture: CachingPool;
  afterEach(() => fixture.close());

  it('serves everybody with the new version once a client has put it there', async () => {
    let version = 1;
    let fetches = 0;
    fixture = new CachingPool({
      workers: 2,
      origin: (request, response) => {
        if (request.method === 'PUT') {
          version++;
          response.writeHead(204).end();
          return;
        }
        fetches++;
        response.writeHead(200, { 'cache-control': 'max-age=600' }).end(`version ${String(version)}`);
      },
    });
    await fixture.start();
    for (let round = 1; round <= 5; round++) {
      const bodies: string[] = [];
      for (let i = 0; i < SOME; i++) bodies.push((await fixture.sendRequest('/a')).body);
      expect(new Set(bodies)).to.deep.equal(new Set([`version ${String(round)}`]));
      expect(fetches, 'one for all workers').to.equal(round);
      expect((await fixture.sendRequest('/a', { method: 'PUT' })).status).to.equal(204);
    }
    await fixture.sendRequest('/a');
    const reported = (): number =>
      fixture.pool.caches().reduce((sum, { usage }) => sum + (usage.objects ?? 0), 0);
    await until(() => reported() > 0);
    expect(reported(), 'one store is reported once').to.equal(1);
  });

  it('is purged for all of them, also when one of them dies meanwhile', async () => {
    let version = 1;
    fixture = new CachingPool({
      workers: 2,
      origin: ({ url = '' }, response) => {
        const headers = { 'cache-control': 'max-age=600', 'cache-tag': `all, ${url.slice(1)}` };
        response.writeHead(200, headers).end(`version ${String(version)}`);
      },
    });
    await fixture.start();
    const seen = async (path: string): Promise<string[]> => {
      const bodies: string[] = [];
      for (let i = 0; i < SOME; i++) bodies.push((await fixture.sendRequest(path)).body);
      return [...new Set(bodies)];
    };
    for (const path of ['/a', '/b']) expect(await seen(path)).to.deep.equal(['version 1']);
    version = 2;
    expect(await fixture.pool.purge(purgeRequest({ tags: ['a'] }))).to.deep.equal({ objects: 1 });
    expect(await seen('/a')).to.deep.equal(['version 2']);
    expect(await seen('/b')).to.deep.equal(['version 1']);
    const purged = fixture.pool.purge(purgeRequest({ hosts: ['a.test'] }));
    await Promise.all([purged, fixture.handles[0]?.terminate()]);
    expect(await seen('/b')).to.deep.equal(['version 2']);
    expect(await fixture.pool.purge(purgeRequest({ everything: true, namespace: 'other' }))).to.deep.equal({
      objects: 0,
    });
  });

  it('reports what it has, and why it has not', async () => {
    fixture = new CachingPool({
      workers: 2,
      origin: ({ url = '' }, response) => {
        const headers = { 'cache-control': 'max-age=600', ...(url === '/cookie' && { 'set-cookie': 'a=b' }) };
        response.writeHead(200, headers);
        // Larger than an object may be, and nothing says so before.
        if (url === '/endless') response.write('x'.repeat(1_200_000));
        response.end('x'.repeat(url.length * 1000));
      },
    });
    await fixture.start();
    for (const path of ['/a?token=s3cret', '/large/page', '/a?token=s3cret', '/cookie'])
      await fixture.sendRequest(path);
    // A worker counts a request after its response has left.
    await until(() => routeHitsOf(fixture.pool)[0]?.requests === 4);
    const { total, routes, hosts, largest, hottest } = await fixture.pool.survey({ most: 1 });
    expect(total).to.include({ objects: 2, hits: 1 });
    expect(routes.map(({ requests, hits }) => [requests, hits])).to.deep.equal([[4, 1]]);
    expect(hosts.map(({ host, objects }) => [host, objects])).to.deep.equal([['a.test', 2]]);
    expect(hottest.map(({ address }) => address)).to.deep.equal(['http://a.test/a?token=…']);
    expect(largest.map(({ address }) => address)).to.deep.equal(['http://a.test/a?token=…']);
    expect((await fixture.pool.survey({ most: 1, host: 'b.test' })).total.objects).to.equal(0);
    const stored = await fixture.pool.inspect('http://a.test/large/page');
    expect(stored.stored).to.have.length(1);
    expect(stored.stored[0]).to.include({ status: 200, bytes: 11_000 });
    expect(stored.last?.said).to.contain('stored');
    const refused = await fixture.pool.inspect('http://A.test:80/cookie');
    expect(refused.stored).to.deep.equal([]);
    expect(refused.last?.said).to.contain('detail=set-cookie');
    expect(await fixture.pool.inspect('http://a.test/never')).to.deep.equal({ stored: [] });
    await fixture.sendRequest('/endless');
    const endless = await fixture.pool.inspect('http://a.test/endless');
    expect(endless.stored).to.deep.equal([]);
    expect(endless.last?.said).to.contain('detail=size');
  });

  it('fetches once for 300 clients, however long the origin takes [extended]', async () => {
    let fetches = 0;
    fixture = new CachingPool({
      workers: 2,
      origin: (_request, response) => {
        fetches++;
        setTimeout(() => response.writeHead(200, { 'cache-control': 'max-age=600' }).end('slow'), 7_000);
      },
    });
    await fixture.start();
    const responses = await fixture.requestAll(300, '/slow');
    expect(new Set(responses.map(({ body }) => body))).to.deep.equal(new Set(['slow']));
    expect(fetches).to.equal(1);
  });

  it('streams progressively to 1,000 clients from one fetch [extended]', async () => {
    const CLIENTS = 1_000;
    const PART = 'x'.repeat(50_000);
    let fetches = 0;
    let hasEnded = false;
    fixture = new CachingPool({
      workers: 2,
      policy: { collapsedForwarding: 'progressive' },
      origin: (_request, response) => {
        fetches++;
        response.writeHead(200, { 'cache-control': 'max-age=600', 'content-length': 2 * PART.length });
        response.write(PART);
        // The rest comes once somebody who waited has seen the beginning.
        void until(() => early > 1).then(() => {
          hasEnded = true;
          response.end(PART);
        });
      },
    });
    await fixture.start();
    let early = 0;
    const onBeginning = (): void => {
      if (!hasEnded) early++;
    };
    const responses = await fixture.requestAll(CLIENTS, '/film', { onBeginning });
    expect(responses.every(({ body }) => body === PART + PART)).to.equal(true);
    expect(fetches).to.equal(1);
  });

  it('fetches once for each part of a film that viewers on both seek in [extended]', async () => {
    const LENGTH = 5_000_000;
    const received: string[] = [];
    fixture = new CachingPool({
      workers: 2,
      origin: ({ headers }, response) => {
        const range = headers.range ?? '';
        received.push(range);
        const [first = 0, end = 0] = range.slice('bytes='.length).split('-').map(Number);
        const last = Math.min(end, LENGTH - 1);
        response.writeHead(206, {
          'cache-control': 'max-age=600',
          etag: '"film"',
          'content-range': `bytes ${String(first)}-${String(last)}/${String(LENGTH)}`,
        });
        setTimeout(() => response.end(Buffer.alloc(last - first + 1, 'x')), 200);
      },
    });
    await fixture.start();
    const watch = async (range: string): Promise<void> => {
      const responses = await fixture.requestAll(SOME, '/film', { headers: { range: `bytes=${range}` } });
      expect(
        new Set(responses.map(({ status, body }) => `${String(status)} ${String(body.length)}`)).size,
      ).to.equal(1);
      expect(responses[0]?.body.length).to.equal(2_000_000);
    };
    await watch('0-1999999');
    await Promise.all([watch('1500000-3499999'), watch('2000000-3999999')]);
    expect(received.length).to.equal(new Set(received).size);
  });

  it('fetches once for each variant, for all who reload, and for what has expired', async () => {
    const received: string[] = [];
    let allArrived: Promise<unknown>;
    fixture = new CachingPool({
      workers: 2,
      origin: ({ method, headers }, response) => {
        if (method === 'POST') return void response.end();
        const language = headers['accept-language'] ?? '';
        received.push(language);
        const fields = { 'cache-control': 'max-age=600', vary: 'accept-language', etag: `"${language}"` };
        const isKnown = headers['if-none-match'] === fields.etag;
        void allArrived.then(() =>
          response.writeHead(isKnown ? 304 : 200, fields).end(isKnown ? '' : language),
        );
      },
    });
    await fixture.start();
    const languages = ['de', 'en', 'fr'];
    const sendEach = async (more = {}): Promise<void> => {
      received.length = 0;
      const all = languages.map(async (language) => {
        const responses = await fixture.requestAll(SOME, '/v', {
          headers: { 'accept-language': language, ...more },
        });
        expect(new Set(responses.map(({ body }) => body))).to.deep.equal(new Set([language]));
      });
      // A reload that arrives after the response needs its own. Once a worker has served later requests, it has read these.
      allArrived = fixture.requestAll(SOME, '/later', { method: 'POST' });
      await Promise.all(all);
      expect(received.sort()).to.deep.equal(languages);
    };
    await sendEach();
    await sendEach({ 'cache-control': 'no-cache' });
    await fixture.pool.purge(purgeRequest({ hosts: ['a.test'], soft: true }));
    await sendEach();
  });

  it('goes on when the worker that fetches for all has died', async () => {
    let fetches = 0;
    fixture = new CachingPool({
      workers: 2,
      origin: (_request, response) => {
        // The first one is never served.
        if (++fetches > 1) response.writeHead(200, { 'cache-control': 'max-age=600' }).end('late');
      },
    });
    await fixture.start();
    const first = fixture.sendRequest('/dying').catch(() => undefined);
    await until(() => fetches === 1);
    const connections = (): number[] =>
      fixture.pool.blocks().map((block) => block.readListener(0).connectionsActive);
    const leading = connections().indexOf(1);
    const others = Array.from({ length: SOME }, () => fixture.sendRequest('/dying').catch(() => undefined));
    await until(() => connections().reduce((sum, active) => sum + active) === SOME + 1);
    const surviving = connections()[1 - leading];
    await fixture.handles[leading]?.terminate();
    const responses = (await Promise.all(others)).filter((reply) => reply !== undefined);
    expect(responses.map(({ body }) => body)).to.deep.equal(Array<string>(surviving ?? 0).fill('late'));
    expect(await first).to.equal(undefined);
    expect(fetches).to.equal(2);
  });
});
