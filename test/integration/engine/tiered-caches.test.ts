import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer, type Server, type Socket } from 'node:net';

import { expect } from 'chai';

import type { RedisOptions, TierOptions } from '../../../src/engine/cache/tiers/tier-options.js';
import { CachingPool } from '../../support/engine/caching-pool.js';
import { describeWithRedis, RedisServer } from '../../support/redis-server.js';
import type { TestResponse } from '../../support/send-request.js';
import { TemporaryDirectory } from '../../support/temporary-directory.js';
import { once, until } from '../../support/until.js';

const FILM = '0123456789'.repeat(150_000);
const CACHE_STATUS = 'cache-status';

/** Processes with an origin in common whose responses say how often it was called. */
class Replicas {
  version = 0;
  slices = 0;
  endWrite: (() => void) | undefined;
  readonly #running: CachingPool[] = [];
  readonly #tier: TierOptions;

  constructor(tier: TierOptions) {
    this.#tier = tier;
  }

  async start(workers = 2): Promise<CachingPool> {
    const pool = new CachingPool({
      workers,
      tier: this.#tier,
      origin: (request, response) => {
        if (request.method !== 'GET') {
          if (request.url === '/slow-write') this.endWrite = () => response.writeHead(204).end();
          else response.writeHead(204).end();
          return;
        }
        if (request.url === '/film') {
          this.#sendSlice(request, response);
          return;
        }
        this.version++;
        response.writeHead(200, { 'cache-control': 'max-age=600', vary: 'accept', 'cache-tag': 'all' });
        response.end(`version ${String(this.version)}`);
      },
    });
    this.#running.push(pool);
    await pool.start();
    return pool;
  }

  #sendSlice({ headers }: IncomingMessage, response: ServerResponse): void {
    const [first = 0, end = 0] = String(headers.range).slice('bytes='.length).split('-').map(Number);
    const last = Math.min(end, FILM.length - 1);
    const range = `bytes ${first}-${last}/${FILM.length}`;
    this.slices++;
    response.writeHead(206, { 'cache-control': 'max-age=600', etag: '"1"', 'content-range': range });
    response.end(FILM.slice(first, last + 1));
  }

  async close(): Promise<void> {
    for (const pool of this.#running.splice(0)) await pool.close();
  }
}

const NOTHING = { urls: [], prefixes: [], hosts: [], tags: [], everything: false, soft: false };

/** Of the tier below memory. */
function written(pool: CachingPool): number {
  const operations = pool.pool.caches().flatMap((each) => each.operations);
  return operations.find(({ operation, status }) => operation === 'set' && status === 'ok')?.objects ?? 0;
}

/** Whoever looks into the tier from now on finds the response, with its variant index. Rejects when the tier does not take it. */
async function sendKeptAlive(pool: CachingPool, path: string, deadlineMs?: number): Promise<TestResponse> {
  const before = written(pool);
  const reply = await pool.sendRequest(path);
  const isFetched = String(reply.headers[CACHE_STATUS]).endsWith('stored');
  if (isFetched) await until(() => written(pool) >= before + 2, 5, deadlineMs);
  return reply;
}

/** Workers, and what is below them, take their time to start where many tests run at once. */
const TIMEOUT_MS = 60_000;

async function expectWriteDuringShutdown(replicas: Replicas, leaving: CachingPool): Promise<void> {
  const { body: old } = await sendKeptAlive(leaving, '/slow-write');
  const write = leaving.sendRequest('/slow-write', { method: 'PUT' });
  await until(() => replicas.endWrite !== undefined);
  const drained = leaving.pool.drain(TIMEOUT_MS);
  const successor = await replicas.start(1);
  await until(
    async () =>
      (await successor.sendRequest('/slow-write', { headers: { 'cache-control': 'only-if-cached' } }))
        .body === old,
  );
  replicas.endWrite?.();
  expect((await write).status).to.equal(204);
  await drained;
  await until(async () => (await successor.sendRequest('/slow-write')).body !== old);
}

/** At once, whichever worker gets the next request. */
async function expectHeldChanges(pool: CachingPool): Promise<void> {
  const changes: Readonly<Record<string, (path: string) => Promise<unknown>>> = {
    'an unsafe method': (path) => pool.sendRequest(path, { method: 'PUT' }),
    'a purge of the address': (path) => pool.pool.purge({ ...NOTHING, urls: [`http://a.test${path}`] }),
    'a purge by tag': () => pool.pool.purge({ ...NOTHING, tags: ['all'] }),
    'a purge of everything': () => pool.pool.purge({ ...NOTHING, everything: true }),
    'a newer copy': (path) => pool.sendRequest(path, { headers: { 'cache-control': 'no-cache' } }),
  };
  for (const [index, [what, change]] of Object.entries(changes).entries()) {
    const path = `/${String(index)}`;
    const { body: old } = await sendKeptAlive(pool, path);
    await change(path);
    const responses = await pool.requestAll(8, path);
    const bodies = new Set(responses.map(({ body }) => body));
    expect(bodies, what).to.have.length(1);
    expect(bodies, what).to.not.include(old);
  }
}

describe('a cache with files below memory', function () {
  this.timeout(TIMEOUT_MS);
  const folder = new TemporaryDirectory();
  let tests = 0;
  let replicas: Replicas;

  beforeEach(() => {
    const path = folder.at(String(tests++));
    const maxSizeBytes = 64 * 1024 * 1024;
    replicas = new Replicas({ provider: 'filesystem', folder: path, maxSizeBytes, readTimeoutMs: 5_000 });
  });

  afterEach(() => replicas.close());

  after(() => {
    folder.remove();
  });

  for (const workers of [1, 2]) {
    it(`responds from before a restart, all variants (${String(workers)} workers)`, async () => {
      const first = await replicas.start(workers);
      const texts = ['a', 'b'].map((accept) => ({ headers: { accept } }));
      const before: TestResponse[] = [];
      for (const sending of texts) before.push(await first.sendRequest('/a', sending));
      // Each with its variant index.
      await until(() => written(first) >= 3);
      await first.close();
      const second = await replicas.start(workers);
      for (const [index, sending] of texts.entries()) {
        const responses = await second.requestAll(8, '/a', sending);
        expect(new Set(responses.map(({ body }) => body))).to.deep.equal(new Set([before[index]?.body]));
        const found = responses.map(({ headers }) => headers[CACHE_STATUS]);
        expect(found.some((status) => String(status).includes('; hit; detail=filesystem; ttl='))).to.equal(
          true,
        );
      }
      expect(replicas.version).to.equal(2);
    });
  }

  it('holds a purge, an unsafe method and a newer copy before their caller has a response [extended]', async () => {
    await expectHeldChanges(await replicas.start());
  });

  it('invalidates for a write that ends during shutdown [extended]', async () => {
    await expectWriteDuringShutdown(replicas, await replicas.start(1));
  });

  it('never brings back what an unsafe request or a purge has dropped [extended]', async () => {
    const first = await replicas.start();
    for (const path of ['/put', '/purged', '/kept']) await sendKeptAlive(first, path);
    await first.close();
    const second = await replicas.start();
    expect((await second.sendRequest('/put', { method: 'PUT' })).status).to.equal(204);
    for (const reply of await second.requestAll(8, '/put')) expect(reply.body).to.equal('version 4');
    await second.pool.purge({ ...NOTHING, prefixes: ['http://a.test/pur'] });
    expect((await second.sendRequest('/purged')).body).to.equal('version 5');
    await until(() => written(second) >= 4);
    await second.close();
    const third = await replicas.start();
    expect((await third.sendRequest('/put')).body).to.equal('version 4');
    expect((await third.sendRequest('/purged')).body).to.equal('version 5');
    expect((await third.sendRequest('/kept')).body).to.equal('version 3');
  });

  it('serves only-if-cached and HEAD from files as well [extended]', async () => {
    const first = await replicas.start();
    await sendKeptAlive(first, '/a');
    await first.close();
    const second = await replicas.start();
    expect(await second.pool.inspect('http://a.test/a'), 'not denied').to.deep.equal({
      stored: [],
      below: ['filesystem'],
    });
    expect((await second.sendRequest('/a', { method: 'HEAD' })).headers[CACHE_STATUS]).to.contain('; hit');
    const only = { headers: { 'cache-control': 'only-if-cached' } };
    expect((await second.sendRequest('/a', only)).status).to.equal(200);
    expect((await second.sendRequest('/b', only)).status).to.equal(504);
  });
});

function redisAt(port: number, rest: Partial<RedisOptions> = {}): RedisOptions {
  return {
    provider: 'redis',
    client: 'standard',
    endpoints: [{ host: '127.0.0.1', port }],
    db: 0,
    keyPrefix: 'test',
    readTimeoutMs: 250,
    writeTimeoutMs: 1_000,
    connectTimeoutMs: 1_000,
    retry: { minMs: 10, maxMs: 100 },
    ...rest,
  };
}

describeWithRedis('a cache with Redis below memory', function () {
  this.timeout(TIMEOUT_MS);
  let replicas: Replicas | undefined;
  let server: RedisServer | undefined;
  let primary: RedisServer | undefined;

  afterEach(async () => {
    await replicas?.close();
    await server?.stop();
    await primary?.stop();
    replicas = server = primary = undefined;
  });

  /** Both are connected when one has what the other fetched. */
  async function untilShared(first: CachingPool, second: CachingPool): Promise<void> {
    let tries = 0;
    const isShared = async (): Promise<boolean> => {
      const path = `/probe${String(tries++)}`;
      // A write before the connection is lost, so a probe gives up early.
      const { body } = await sendKeptAlive(first, path, 3_000);
      return (await sendKeptAlive(second, path, 3_000)).body === body;
    };
    await until(() => isShared().catch(() => false), 50, TIMEOUT_MS / 2);
  }

  it('fetches a cold object once for all replicas [extended]', async () => {
    server = await RedisServer.start();
    replicas = new Replicas(redisAt(server.port, { readTimeoutMs: 10_000, writeTimeoutMs: 10_000 }));
    const [first, second] = [await replicas.start(1), await replicas.start(1)];
    await untilShared(first, second);
    await untilShared(second, first);
    const before = replicas.version;
    const responses = await Promise.all([first, second].map((pool) => pool.requestAll(4, '/cold')));
    expect(new Set(responses.flat().map(({ body }) => body)).size).to.equal(1);
    expect(replicas.version - before).to.equal(1);
  });

  it('shares the slices of a large response [extended]', async () => {
    server = await RedisServer.start();
    replicas = new Replicas(redisAt(server.port, { readTimeoutMs: 10_000, writeTimeoutMs: 10_000 }));
    const [first, second] = [await replicas.start(1), await replicas.start(1)];
    await untilShared(first, second);
    const range = { headers: { range: 'bytes=1000000-1100000' } };
    await first.sendRequest('/film', range);
    const bytesWritten = (): number =>
      first.pool
        .caches()
        .flatMap(({ operations }) => operations)
        .find(({ operation, status }) => operation === 'set' && status === 'ok')?.bytes ?? 0;
    await until(() => bytesWritten() > FILM.length, 20, TIMEOUT_MS / 2);
    const { headers, body } = await second.sendRequest('/film', range);
    expect(headers[CACHE_STATUS]).to.include('hit; detail=redis');
    expect([body === FILM.slice(1_000_000, 1_100_001), replicas.slices]).to.deep.equal([true, 1]);
  });

  it('gives every replica what one of them has fetched, and takes away what one of them has purged', async () => {
    server = await RedisServer.start();
    replicas = new Replicas(redisAt(server.port, { readTimeoutMs: 10_000, writeTimeoutMs: 10_000 }));
    const [first, second] = [await replicas.start(), await replicas.start()];
    await untilShared(first, second);
    const { body } = await sendKeptAlive(first, '/a');
    expect((await second.sendRequest('/a')).body).to.equal(body);
    expect((await first.sendRequest('/a', { method: 'PUT' })).status).to.equal(204);
    await until(async () => (await sendKeptAlive(second, '/a')).body !== body);
    const newer = await second.sendRequest('/a');
    expect((await first.sendRequest('/a')).body, 'the new version').to.equal(newer.body);
    await second.pool.purge({ ...NOTHING, tags: ['all'] });
    await until(async () => (await first.sendRequest('/a')).body !== newer.body);
  });

  it('holds a purge, an unsafe method and a newer copy before their caller has a response [extended]', async () => {
    server = await RedisServer.start();
    replicas = new Replicas(redisAt(server.port, { writeTimeoutMs: 10_000 }));
    const pool = await replicas.start();
    await untilShared(pool, pool);
    await expectHeldChanges(pool);
  });

  it('invalidates for a write that ends during shutdown [extended]', async () => {
    server = await RedisServer.start();
    replicas = new Replicas(redisAt(server.port, { readTimeoutMs: 10_000, writeTimeoutMs: 10_000 }));
    const leaving = await replicas.start(1);
    await untilShared(leaving, await replicas.start(1));
    await expectWriteDuringShutdown(replicas, leaving);
  });

  it('goes on without Redis when it is gone, and with it when it is back [extended]', async () => {
    server = await RedisServer.start();
    replicas = new Replicas(redisAt(server.port));
    const [first, second] = [await replicas.start(), await replicas.start()];
    await untilShared(first, second);
    await server.stop();
    for (let i = 0; i < 20; i++) expect((await first.sendRequest(`/gone${String(i)}`)).status).to.equal(200);
    await server.run();
    await untilShared(first, second);
  });

  const faults: Readonly<Record<string, () => Promise<number>>> = {
    'is full': async () => (server = await RedisServer.start('--maxmemory', '1')).port,
    'is a read-only replica': async () => {
      primary = await RedisServer.start();
      server = await RedisServer.start(
        ...['--replicaof', '127.0.0.1', String(primary.port)],
        // Its copy is for memory alone.
        ...['--repl-diskless-load', 'on-empty-db'],
      );
      return server.port;
    },
    'wants a password': async () => (server = await RedisServer.start('--requirepass', 'x')).port,
    'does not go on': async () => {
      server = await RedisServer.start();
      server.signal('SIGSTOP');
      return server.port;
    },
    'sends nonsense': () =>
      listen((socket) => socket.write('+OK\r\n$-7\r\nHTTP/1.1 400 Bad Request\r\n\r\n')),
    'sends nothing': () => listen(() => undefined),
  };
  for (const [what, begin] of Object.entries(faults)) {
    it(`costs hits and nothing else when Redis ${what} [extended]`, async () => {
      replicas = new Replicas(redisAt(await begin()));
      const pool = await replicas.start();
      const startedAt = performance.now();
      for (let i = 0; i < 20; i++) {
        const responses = [await pool.sendRequest(`/${String(i)}`), await pool.sendRequest(`/${String(i)}`)];
        expect(responses.map(({ status }) => status)).to.deep.equal([200, 200]);
        expect(responses[1]?.body, 'from memory').to.equal(responses[0]?.body);
      }
      expect(performance.now() - startedAt, 'not everybody waits').to.be.lessThan(20 * 250);
    });
  }
});

const servers: Server[] = [];

after(() => {
  for (const each of servers) each.close();
});

async function listen(reply: (socket: Socket) => unknown): Promise<number> {
  const server = createServer((socket) => {
    socket.on('error', () => undefined);
    socket.on('data', () => reply(socket));
  }).listen(0, '127.0.0.1');
  servers.push(server);
  await once(server, 'listening');
  const address = server.address();
  if (typeof address !== 'object' || !address) throw new Error('no port');
  return address.port;
}
