import { expect } from 'chai';
import { Redis } from 'ioredis';

import type { TierOptions } from '../../../src/engine/cache/tiers/tier-options.js';
import { CachingPool } from '../../support/engine/caching-pool.js';
import { modelPrometheus, modelResponse } from '../../support/engine/model-prometheus.js';
import { describeWithRedis, RedisServer } from '../../support/redis-server.js';
import { seededRandom } from '../../support/seeded-random.js';
import type { TestResponse } from '../../support/send-request.js';
import { TemporaryDirectory } from '../../support/temporary-directory.js';
import { until } from '../../support/until.js';

/** Long settled, and the first step of a block. */
const THEN = 442_708 * 256 * 15;
const RANGE = 'http://a.test/api/v1/query_range';
const NOTHING = { urls: [], prefixes: [], hosts: [], tags: [], everything: false, soft: false };

const prometheus = modelPrometheus();
const running: CachingPool[] = [];

async function start(tier: TierOptions): Promise<CachingPool> {
  const pool = new CachingPool({
    workers: 1,
    tier,
    origin: prometheus.listener,
    policy: { provider: 'prometheus' },
  });
  running.push(pool);
  await pool.start();
  return pool;
}

async function closeAll(): Promise<void> {
  for (const pool of running.splice(0)) await pool.close();
}

/** Requests the steps from one to another, and checks that the response is the backend's. */
async function sendRequest(
  pool: CachingPool,
  query: string,
  [from, to]: readonly [number, number],
  headers = {},
): Promise<TestResponse> {
  const window = { start: String(THEN + 15 * from), end: String(THEN + 15 * to), step: '15' };
  const parameters = new URLSearchParams({ query, ...window });
  const response = await pool.sendRequest(`/api/v1/query_range?${parameters.toString()}`, { headers });
  expect(response.body).to.equal(modelResponse(parameters, Date.now()));
  return response;
}

/** The number of steps that a request makes the backend evaluate. */
async function fetchedBy(...request: Parameters<typeof sendRequest>): Promise<number> {
  prometheus.requests.length = 0;
  await sendRequest(...request);
  return prometheus.requests.reduce((sum, steps) => sum + steps, 0);
}

describe('time series with a cache file', function () {
  this.timeout(60_000);
  const folder = new TemporaryDirectory();

  after(async () => {
    await closeAll();
    folder.remove();
  });

  it('are hits after a restart, unless they were purged', async () => {
    const tier = {
      provider: 'filesystem',
      folder: folder.at('a'),
      maxSizeBytes: 1 << 26,
      readTimeoutMs: 20_000,
    } as const;
    const first = await start(tier);
    await sendRequest(first, 'purged', [0, 10]);
    await first.pool.purge({ ...NOTHING, urls: [RANGE] });
    await sendRequest(first, 'kept', [0, 600]);
    await sendRequest(first, 'kept', [0, 610]);
    const written = (): number | undefined =>
      first.pool.caches().find(({ provider }) => provider === 'filesystem')?.usage.objects;
    await until(() => written() === 4);
    await first.close();
    const second = await start(tier);
    expect((await sendRequest(second, 'kept', [5, 610])).headers['cache-status']).to.contain(
      'hit; detail=filesystem',
    );
    expect(await fetchedBy(second, 'kept', [0, 620])).to.equal(10);
    expect(await fetchedBy(second, 'purged', [0, 10])).to.equal(11);
  });
});

describeWithRedis('time series with Redis [extended]', function () {
  this.timeout(60_000);
  let server: RedisServer;
  let redis: Redis;
  let tier: TierOptions;
  let a: CachingPool;
  let b: CachingPool;

  let monitor: Redis;
  let writes = 0;

  /** Waits until the records that a request stores are in Redis. */
  async function shared<T>(records: number, request: () => Promise<T>): Promise<T> {
    const before = writes;
    const result = await request();
    await until(() => writes >= before + records);
    return result;
  }

  async function connected(): Promise<CachingPool> {
    const pool = await start(tier);
    await until(async () => (await redis.pubsub('NUMSUB', 'test:1:default:purges'))[1] === running.length);
    // The state is published a second after the tier's thread has started.
    await until(() => pool.pool.caches().some(({ provider }) => provider === 'redis'));
    return pool;
  }

  before(async () => {
    server = await RedisServer.start();
    redis = new Redis(server.port, '127.0.0.1');
    monitor = await redis.monitor();
    monitor.on('monitor', (_time: string, [command, key]: readonly string[]) => {
      if (command === 'set' && key?.includes(':series:') === true) writes++;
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
    [a, b] = [await connected(), await connected()];
  });

  after(async () => {
    await closeAll();
    monitor.disconnect();
    redis.disconnect();
    await server.stop();
  });

  it('are hits on another replica, as is each extension, for the same tenant only', async () => {
    await shared(3, () => sendRequest(a, 'shared', [0, 600]));
    expect((await sendRequest(b, 'shared', [0, 600])).headers['cache-status']).to.contain(
      'hit; detail=redis',
    );
    expect(await shared(1, () => fetchedBy(b, 'shared', [0, 610]))).to.equal(10);
    expect(await fetchedBy(a, 'shared', [10, 610])).to.equal(0);
    expect(await shared(1, () => fetchedBy(b, 'shared', [0, 10], { 'x-scope-orgid': 'other' }))).to.equal(11);
  });

  it('expire one by one', async () => {
    await shared(1, () => sendRequest(a, 'expiring', [0, 10]));
    for (const key of await redis.keys('test:1:default:series:*'))
      expect(await redis.pttl(key)).to.be.within(5 * 3_600_000, 6 * 3_600_000);
  });

  it('keep the steps of both replicas when they overwrite one block', async () => {
    await shared(1, () => sendRequest(a, 'overwritten', [0, 50]));
    await shared(1, () => sendRequest(b, 'overwritten', [51, 100], { 'cache-control': 'no-cache' }));
    expect(await shared(1, () => fetchedBy(a, 'overwritten', [0, 100]))).to.equal(0);
    expect(await fetchedBy(b, 'overwritten', [0, 100])).to.equal(0);
  });

  it('are shared when stored as a whole', async () => {
    const path = `/api/v1/labels?start=${THEN}&end=${THEN}&step=1`;
    const first = await shared(1, () => a.sendRequest(path));
    const second = await b.sendRequest(path);
    expect(second.headers['cache-status']).to.contain('hit; detail=redis');
    expect(second.body).to.equal(first.body);
  });

  for (const [name, purge] of Object.entries({ URL: { urls: [RANGE] }, host: { hosts: ['a.test'] } })) {
    it(`are gone from Redis and every replica after a purge by ${name}`, async () => {
      for (const query of ['both', 'one']) await shared(1, () => sendRequest(a, `${query}_${name}`, [0, 10]));
      expect(await fetchedBy(b, `both_${name}`, [0, 10])).to.equal(0);
      await a.pool.purge({ ...NOTHING, ...purge });
      await until(async () => (await b.pool.inspect(RANGE)).series === undefined);
      for (const query of ['both', 'one'])
        expect(await shared(1, () => fetchedBy(b, `${query}_${name}`, [0, 10]))).to.equal(11);
    });
  }

  it('stay identical to the backend while replicas extend them at once', async () => {
    const random = seededRandom(1);
    for (let round = 0; round < 40; round++) {
      const window = (): [number, number] => [
        Math.floor(random() * 20 * round),
        20 * round + Math.floor(random() * 40),
      ];
      await Promise.all([a, b, a, b].map((pool) => sendRequest(pool, 'racing', window())));
    }
  });
});
