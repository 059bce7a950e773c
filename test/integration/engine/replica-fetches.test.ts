import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import type { TierOptions } from '../../../src/engine/cache/tiers/tier-options.js';
import { CachingPool } from '../../support/engine/caching-pool.js';
import { modelResponse } from '../../support/engine/model-prometheus.js';
import { describeWithRedis, RedisServer } from '../../support/redis-server.js';
import type { TestResponse } from '../../support/send-request.js';
import { once, until } from '../../support/until.js';

const CACHING_PROCESS = new URL('../../support/engine/killed/caching-process.ts', import.meta.url);
/** Replicas have the same keys only if they have the same policy. */
const POLICY = { provider: 'prometheus' } as const;
const FILM = '0123456789'.repeat(300_000);
const THEN = 1_700_000_100;
const WINDOW = `start=${THEN}&end=${THEN + 600}&step=15`;
const NOTHING = { urls: [], prefixes: [], hosts: [], tags: [], everything: false, soft: false };

const endOf = (last: string | undefined): number => Number(last ?? Infinity) + 1;

/** Each sends the rest of a slice. */
const unfinished: (() => void)[] = [];

function sendPart(response: ServerResponse, part: string, isSlow: boolean): void {
  response.write(part.slice(0, 100));
  if (isSlow) unfinished.push(() => response.end(part.slice(100)));
  else response.end(part.slice(100));
}

function respond({ url = '', headers }: IncomingMessage, response: ServerResponse): void {
  const { pathname, searchParams } = new URL(url, 'http://a.test');
  const lifetime = `max-age=600${url.includes('behind') ? ', stale-while-revalidate=600' : ''}`;
  const cacheable = {
    'cache-control': url.includes('private') ? 'no-store' : lifetime,
    etag: '"1"',
    ...(url.includes('variant') && { vary: 'accept-language' }),
  };
  const [, first, last] = /^bytes=(\d+)-(\d+)?$/.exec(headers.range ?? '') ?? [];
  if (url.includes('invalid')) response.writeHead(400).end('invalid query');
  else if (pathname.startsWith('/api/')) {
    const isRange = pathname.endsWith('range');
    response.writeHead(200, { 'content-type': 'application/json' });
    response.end(isRange ? modelResponse(searchParams, Date.now()) : '{"status":"success","data":[]}');
  } else if (headers['if-none-match'] === '"1"') response.writeHead(304, cacheable).end();
  else if (first === undefined) response.writeHead(200, cacheable).end('page');
  else {
    const part = FILM.slice(Number(first), endOf(last));
    const range = `bytes ${first}-${Number(first) + part.length - 1}/${FILM.length}`;
    response.writeHead(206, { ...cacheable, 'content-range': range });
    sendPart(response, part, url.includes('slow'));
  }
}

describeWithRedis('replicas that share Redis', function () {
  this.timeout(120_000);
  let server: RedisServer;
  let redis: Redis;
  let monitor: Redis;
  let tier: TierOptions;
  let a: CachingPool;
  let b: CachingPool;
  /** The backend requests of the current test. */
  let fetches = 0;
  /** The backend holds back its responses to this many further requests. */
  let toHold = 0;
  let held: (() => void)[] = [];
  /** How often a replica has found a lock taken, and has looked at it. */
  let polls = 0;
  let lastEcho = '';

  /** Redis reports commands to the monitor in order, but possibly after it has replied to them. */
  async function syncMonitor(): Promise<void> {
    const marker = randomUUID();
    await redis.echo(marker);
    await until(() => lastEcho === marker);
  }

  async function resetPolls(): Promise<void> {
    await syncMonitor();
    polls = 0;
  }

  function origin(request: IncomingMessage, response: ServerResponse): void {
    fetches++;
    if (toHold-- > 0) held.push(respond.bind(undefined, request, response));
    else respond(request, response);
  }

  async function start(workers: number): Promise<CachingPool> {
    // Redis escapes each byte for the monitor. A slice of 1 MiB can block it until replicas stop waiting for locks.
    const options = { workers, tier, origin, maxObjectSizeBytes: 16 * 1024 };
    const pool = new CachingPool({ ...options, policy: POLICY });
    await pool.start();
    return pool;
  }

  const release = (): void => {
    for (const send of held.splice(0)) send();
  };
  const locks = async (): Promise<readonly (string | null)[]> =>
    Promise.all((await redis.keys('test:1:default:fetch:*')).map((key) => redis.get(key)));

  /** Starts a request whose fetch the backend holds back, and requests at the other replica that wait for it. */
  async function contend(
    ...request: Parameters<CachingPool['sendRequest']>
  ): Promise<{ first: Promise<TestResponse>; waiting: Promise<TestResponse[]> }> {
    await resetPolls();
    [toHold, fetches] = [1, 0];
    const first = a.sendRequest(...request);
    await until(() => held.length === 1);
    const waiting = b.requestAll(6, ...request);
    await until(() => polls > 2);
    return { first, waiting };
  }

  /** Returns the only body that all clients have received. */
  async function collapsed(...request: Parameters<CachingPool['sendRequest']>): Promise<string> {
    const { first, waiting } = await contend(...request);
    release();
    const { body } = await first;
    expect((await waiting).every((response) => response.body === body)).to.equal(true);
    return body;
  }

  async function expire(path: string): Promise<void> {
    const marker = `/${randomUUID()}`;
    await b.sendRequest(marker);
    for (const each of [path, marker])
      await a.pool.purge({ ...NOTHING, prefixes: [`http://a.test${each}`], soft: true });
    // Purges arrive in order. One that arrived during the next fetch would discard its response.
    const headers = { 'cache-control': 'only-if-cached' };
    await until(async () => (await b.sendRequest(marker, { headers })).status !== 200);
  }

  before(async () => {
    server = await RedisServer.start();
    redis = new Redis(server.port, '127.0.0.1');
    monitor = await redis.monitor();
    monitor.on('monitor', (_time: string, [command, argument = '']: readonly string[]) => {
      if (command === 'get' && argument.includes(':fetch:')) polls++;
      else if (command === 'echo') lastEcho = argument;
    });
    tier = {
      provider: 'redis',
      client: 'standard',
      endpoints: [{ host: '127.0.0.1', port: server.port }],
      db: 0,
      keyPrefix: 'test',
      readTimeoutMs: 20_000,
      writeTimeoutMs: 20_000,
      connectTimeoutMs: 20_000,
      retry: { minMs: 10, maxMs: 100 },
    };
    [a, b] = await Promise.all([start(1), start(2)]);
    let probes = 0;
    for (const [from, to] of [[a, b] as const, [b, a] as const])
      await until(async () => {
        await from.sendRequest(`/probe${++probes}`);
        return String((await to.sendRequest(`/probe${probes}`)).headers['cache-status']).includes('redis');
      }, 100);
  });

  beforeEach(async () => {
    [fetches, toHold, held] = [0, 0, []];
    for (const key of await redis.keys('test:1:default:fetch:*')) await redis.del(key);
  });

  after(async () => {
    await Promise.all([a.close(), b.close()]);
    monitor.disconnect();
    redis.disconnect();
    await server.stop();
  });

  const kinds = {
    'an object': { path: '/page' },
    'a variant': { path: '/variant', headers: { 'accept-language': 'de' } },
    'a slice': { path: '/film', headers: { range: 'bytes=10-19' } },
    'a range query': { path: `/api/v1/query_range?query=up&${WINDOW}` },
    'an instant query': { path: `/api/v1/query?query=up&time=${THEN}` },
  };
  for (const [kind, { path, ...request }] of Object.entries(kinds)) {
    it(`fetch ${kind} once`, async () => {
      expect(await collapsed(path, request)).to.not.equal('');
      expect(fetches).to.equal(1);
    });
  }

  it('wait for a first slice that is still arriving', async () => {
    const request = { headers: { range: 'bytes=0-9' } };
    await a.sendRequest('/slow-film', request);
    await resetPolls();
    const waiting = b.requestAll(6, '/slow-film', request);
    await until(() => polls > 5 || fetches > 1);
    for (const end of unfinished.splice(0)) end();
    expect((await waiting).map(({ body }) => body)).to.deep.equal(Array(6).fill('0123456789'));
    expect(fetches).to.equal(1);
  });

  it('fetch a further slice once, and the further steps of a series', async () => {
    await b.sendRequest('/longer-film', { headers: { range: 'bytes=0-9' } });
    // The response ends before its slice has arrived. A replica without the description would take another lock.
    await until(async () => (await locks()).length === 0);
    await a.sendRequest('/longer-film', { headers: { range: 'bytes=0-9' } });
    const body = await collapsed('/longer-film', { headers: { range: 'bytes=2500003-2500007' } });
    expect([body, fetches]).to.deep.equal(['34567', 1]);
    await collapsed(`/api/v1/query_range?query=longer&${WINDOW}`);
    const longer = `query=longer&start=${THEN}&end=${THEN + 900}&step=15`;
    const series = await collapsed(`/api/v1/query_range?${longer}`);
    expect([series, fetches]).to.deep.equal([modelResponse(new URLSearchParams(longer), Date.now()), 1]);
  });

  for (const [kind, headers] of Object.entries({ object: {}, 'sliced object': { range: 'bytes=0-9' } })) {
    it(`revalidate an expired ${kind} once`, async () => {
      const path = `/expired-${kind.length}`;
      await collapsed(path, { headers });
      await expire(path);
      await collapsed(path, { headers });
      expect(fetches).to.equal(1);
    });
  }

  it('revalidate an object once in the background', async () => {
    const statusAtB = async (): Promise<string> =>
      String((await b.sendRequest('/behind')).headers['cache-status']);
    await collapsed('/behind');
    await expire('/behind');
    const { first, waiting } = await contend('/behind');
    for (const { headers } of [await first, ...(await waiting)])
      expect(headers['cache-status']).to.contain('stale-while-revalidate');
    release();
    await until(async () => !(await statusAtB()).includes('stale'));
    expect(fetches).to.equal(1);
  });

  for (const path of [
    '/private',
    `/api/v1/query_range?query=invalid&${WINDOW}`,
    '/api/v1/query?query=invalid',
  ]) {
    it(`do not wait for a response that was uncacheable before (${path.split('?')[0]})`, async () => {
      await a.sendRequest(path);
      await until(async () => (await locks()).includes('uncacheable'));
      await resetPolls();
      toHold = 2;
      const responses = Promise.all([a, b].map((pool) => pool.sendRequest(path)));
      await until(() => held.length === 2);
      await syncMonitor();
      expect(polls, 'one look for each replica').to.be.at.most(2);
      release();
      await responses;
    });
  }

  it('serve a query while the fetch of another replica hangs [extended]', async () => {
    const { first, waiting } = await contend(`/api/v1/query_range?query=hung&${WINDOW}`);
    expect((await waiting).map(({ status }) => status)).to.deep.equal(Array(6).fill(200));
    release();
    await first;
  });

  it('take over the fetch of a replica that is killed [extended]', async () => {
    const args = [
      '--import=./hack/register-typescript.mjs',
      fileURLToPath(CACHING_PROCESS),
      JSON.stringify(tier),
      '0',
      JSON.stringify(POLICY),
    ];
    const child = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'] });
    try {
      const [port] = (await once(createInterface({ input: child.stdout }), 'line')) as [string];
      let path = '';
      // Until the replica is connected to Redis, it fetches without a lock.
      await until(async () => {
        if ((await locks()).includes('fetching')) return true;
        path = `/hanging${path.length}${Date.now()}`;
        a.sendRequest(path, { port: Number(port) }).catch(() => undefined);
        return until(async () => (await locks()).includes('fetching'), 20, 2_000).then(
          () => true,
          () => false,
        );
      });
      await resetPolls();
      const waiting = Promise.all([a, b].map((pool) => pool.requestAll(3, path)));
      await until(() => polls > 2);
      expect(fetches, 'both wait for the third replica').to.equal(0);
      child.kill('SIGKILL');
      expect((await waiting).flat().map(({ body }) => body)).to.deep.equal(Array(6).fill('page'));
      expect(fetches).to.equal(1);
    } finally {
      child.kill('SIGKILL');
    }
  });

  it('stop waiting for each other when Redis hangs [extended]', async () => {
    const { first, waiting } = await contend('/while-redis-hangs');
    server.signal('SIGSTOP');
    try {
      expect((await waiting).map(({ body }) => body)).to.deep.equal(Array(6).fill('page'));
      release();
      expect([(await first).body, fetches]).to.deep.equal(['page', 2]);
    } finally {
      server.signal('SIGCONT');
    }
  });
});
