import { expect } from 'chai';
import { pino } from 'pino';

import { PublishedCounts } from '../../../src/controls/rate-limit/published-counts.js';
import type { RedisOptions } from '../../../src/engine/cache/tiers/tier-options.js';
import { createClient, type RedisClient } from '../../../src/engine/cache/tiers/redis/create-client.js';
import { ReplicaCounts } from '../../../src/controls/rate-limit/replica-counts.js';
import { rateLimitOf } from '../../support/engine/access-fixture.js';
import { sendThrough, TestLimiter } from '../../support/engine/test-limiter.js';
import { CachingPool } from '../../support/engine/caching-pool.js';
import { describeWithRedis, RedisServer } from '../../support/redis-server.js';
import { until, waitFor } from '../../support/until.js';

/** In a window that does not end before the tests do. */
const LIMIT = rateLimitOf({ requests: 10, windowMs: 1e12 });

/** One of several processes that count together. */
class Replica extends TestLimiter {
  readonly #counts: ReplicaCounts;
  /** What it has logged. */
  readonly lines: string[] = [];

  constructor(redis: RedisOptions, limit = LIMIT, now = Date.now) {
    super(limit, { now });
    this.#counts = new ReplicaCounts(redis, pino({ base: null }, { write: (line) => this.lines.push(line) }));
    this.#counts.follow([new PublishedCounts(limit, this.table)]);
  }

  /** What keys are made with. */
  get seeds(): string {
    return this.table.seeds.join(' ');
  }

  close(): void {
    this.#counts.close();
  }
}

describeWithRedis('a rate limit of several replicas', function () {
  this.timeout(30_000);
  let server: RedisServer;
  let one: Replica;
  let other: Replica;
  let redis: RedisClient;
  let options: RedisOptions;

  /** Waits until so many requests are known to all readers. */
  const published = (requests: number): Promise<void> =>
    waitFor(`a count of ${requests} in Redis`, async () => {
      const [key] = await redis.keys('test:limits:{*').catch(() => []);
      const fields = Object.entries(key === undefined ? {} : await redis.hgetall(key));
      const counts = fields.filter(([field]) => /^-?\d+:-?\d+$/.test(field)).map(([, count]) => count);
      return counts.reduce((sum, count) => sum + Number(count), 0) === requests;
    });

  beforeEach(async () => {
    server = await RedisServer.start();
    options = {
      provider: 'redis',
      client: 'standard',
      endpoints: [{ host: '127.0.0.1', port: server.port }],
      db: 0,
      keyPrefix: 'test',
      readTimeoutMs: 250,
      writeTimeoutMs: 250,
      connectTimeoutMs: 1_000,
      retry: { minMs: 10, maxMs: 50 },
    };
    redis = createClient(options).on('error', () => undefined);
    one = new Replica(options);
    other = new Replica(options);
    await until(() => one.seeds === other.seeds);
  });

  afterEach(async () => {
    one.close();
    other.close();
    redis.disconnect();
    await server.stop();
  });

  it('is one limit', async () => {
    expect(one.admitted(6, '192.0.2.1')).to.equal(6);
    await published(6);
    expect(other.admitted(1, '192.0.2.1')).to.equal(1);
    await until(() => other.count('192.0.2.1') === 7);
    expect(other.admitted(9, '192.0.2.1')).to.equal(3);
    expect(other.admitted(11, '192.0.2.2')).to.equal(10);
  });

  describe('of a policy', () => {
    const replicas: Replica[] = [];
    /** Where 0.14.0 counts the first limit in the current window. */
    const positional = `test:limits:{rate-limit/shop/limits/0}:${LIMIT.windowMs}:${Math.floor(Date.now() / LIMIT.windowMs)}`;

    async function replicaWith(position: number, requests = 10): Promise<Replica> {
      const replica = new Replica(options, {
        ...LIMIT,
        key: `rate-limit/shop/limits/${position}`,
        name: `limits-${position}`,
        requests,
      });
      replicas.push(replica);
      await until(() => replica.seeds === one.seeds);
      return replica;
    }

    function fieldOf({ table }: Replica): string {
      table.startKey();
      table.addToKey('192.0.2.1');
      const { a, b } = table.endKey();
      return `${a}:${b}`;
    }

    afterEach(() => {
      for (const replica of replicas.splice(0)) replica.close();
    });

    it('keeps its counts in another position, and leaves none to the limit that takes its place', async () => {
      expect((await replicaWith(0)).admitted(6)).to.equal(6);
      await published(6);
      // The name is stored data, which later releases must derive too.
      expect(await redis.keys('test:limits:{*')).to.deep.equal([
        positional.replace('/0}', '/0b39529d27a4e54e}'),
      ]);
      const [inserted, moved] = [await replicaWith(0, 5), await replicaWith(1)];
      expect([inserted.admitted(1), moved.admitted(1)]).to.deep.equal([1, 1]);
      await until(() => moved.count('192.0.2.1') === 7);
      await until(async () => (await redis.keys('test:limits:{*')).length === 2);
      expect([inserted.admitted(9), moved.admitted(9)]).to.deep.equal([4, 3]);
    });

    it('continues the counts that 0.14.0 has stored', async () => {
      const replica = await replicaWith(0);
      await redis.hset(positional, fieldOf(replica), 6);
      expect(replica.admitted(1)).to.equal(1);
      await until(() => replica.count('192.0.2.1') === 7);
      expect(await redis.hget(positional, fieldOf(replica))).to.equal('7');
    });

    it('shares its counts with a replica of 0.14.0 that begins to count later, without a warning', async () => {
      const replica = await replicaWith(0);
      expect(replica.admitted(3)).to.equal(3);
      await published(3);
      await redis.hset(positional, fieldOf(replica), 2);
      await until(() => replica.count('192.0.2.1') === 5);
      expect(await redis.hget(positional, fieldOf(replica))).to.equal('5');
      expect(replica.lines).to.deep.equal([]);
    });
  });

  it('shares no request that another limit has refused', async () => {
    const strict = new TestLimiter({ requests: 2, windowMs: LIMIT.windowMs });
    for (let i = 0; i < 30; i++) sendThrough([one, strict]);
    await published(2);
    expect(other.admitted(1)).to.equal(1);
    await until(() => other.count('192.0.2.1') === 3);
    expect(other.admitted(10)).to.equal(7);
  });

  it('publishes idle counts again after Redis has evicted them, and only once', async () => {
    expect([one.admitted(6), other.admitted(2)]).to.deep.equal([6, 2]);
    await published(8);
    await redis.del(await redis.keys('test:limits:{*'));
    expect(other.admitted(1)).to.equal(1);
    await published(9);
    await until(() => one.lines.length > 0);
    expect(one.lines[0]).to.include('Redis has lost counts');
    expect(one.admitted(1)).to.equal(1);
    await until(() => one.count('192.0.2.1') === 10);
    expect(one.admitted(1)).to.equal(0);
  });

  it('shares the keys and counts of 0.8.1', async () => {
    const hash = 'old:limits:{rate_limiters/test}:1000000000000:1';
    // What that release derives from these seeds for 192.0.2.1.
    const field = '413061689:32436080';
    await redis.set('old:limits:seeds', '1 2');
    await redis.hset(hash, field, 6);
    one.close();
    one = new Replica({ ...options, keyPrefix: 'old' });
    await until(() => one.seeds === '1 2');
    expect(one.admitted(1)).to.equal(1);
    await until(() => one.count('192.0.2.1') === 7);
    expect(one.admitted(9)).to.equal(3);
    await until(async () => (await redis.hget(hash, field)) === '10');
  });

  for (const [kind, limit, soon] of [
    ['a window', LIMIT, 0],
    ["nginx's bucket", { ...LIMIT, refillMs: 1e11 }, 3],
  ] as const) {
    it(`counts the burst of another replica for as long as its own, in ${kind}`, async () => {
      let now = 1.9e12;
      for (const replica of [one, other]) replica.close();
      [one, other] = [new Replica(options, limit, () => now), new Replica(options, limit, () => now)];
      await until(() => one.seeds === other.seeds);
      expect(one.admitted(9)).to.equal(9);
      const hash = 'test:limits:{rate_limiters/test}:1000000000000:1';
      await until(async () => (await redis.hvals(hash)).includes('9 900000000000'));
      expect(other.admitted(1)).to.equal(1);
      await until(() => other.count('192.0.2.1') === 10);
      now += 0.3e12;
      expect(other.admitted(20)).to.equal(soon);
      now += 0.7e12;
      expect(other.admitted(20)).to.equal(10 - soon);
    });
  }

  it('is what workers of several processes count with', async () => {
    const start = async (): Promise<CachingPool> => {
      const pool = new CachingPool({
        workers: 1,
        tier: options,
        accessControls: [{ ...LIMIT, keys: ['header:x-client'] }],
        origin: (_request, response) => response.end(),
      });
      await pool.start();
      return pool;
    };
    const pools = await Promise.all([start(), start()]);
    try {
      // Who has told something makes the same keys as the others from then on.
      for (const [index, pool] of pools.entries()) {
        await pool.sendRequest('/', { headers: { 'x-client': `first of ${String(index)}` } });
        await published(index + 1);
      }
      const sending = { headers: { 'x-client': 'somebody' } };
      const responses = await pools[0].requestAll(6, '/', sending);
      expect(responses.map(({ status }) => status)).to.deep.equal(Array(6).fill(200));
      await published(8);
      let admitted = 0;
      while (admitted <= 5 && (await pools[1].sendRequest('/', sending)).status === 200)
        await published(8 + ++admitted);
      // One more may come in before the response of Redis.
      expect(admitted).to.be.within(4, 5);
    } finally {
      await Promise.all(pools.map((pool) => pool.close()));
    }
  });

  it('holds for each alone while Redis is gone, and for all when it is back with nothing in it', async () => {
    await server.stop();
    expect([one.admitted(11, '192.0.2.1'), other.admitted(11, '192.0.2.1')]).to.deep.equal([10, 10]);
    expect([one.admitted(6, '192.0.2.2'), other.admitted(2, '192.0.2.2')]).to.deep.equal([6, 2]);
    await server.run();
    await published(28);
    expect(other.admitted(1, '192.0.2.2')).to.equal(1);
    await until(() => other.count('192.0.2.2') === 9);
    expect(other.admitted(9, '192.0.2.2')).to.equal(1);
  });

  for (const newcomerIs of ['of this release', 'of 0.12.0'])
    it(`keeps the counts of idle replicas if a new one ${newcomerIs} is first at an empty Redis`, async () => {
      const { seeds } = one;
      expect(one.admitted(10)).to.equal(10);
      await published(10);
      await server.stop();
      // Only the new replica can log in at first.
      const users = ['default off', 'new on >pw ~* +@all'].flatMap((user) => ['--user', ...user.split(' ')]);
      await server.run(...users);
      const login = { ...options, username: 'new', password: { text: 'pw' } };
      const admin = createClient(login);
      await until(() => admin.status === 'ready');
      if (newcomerIs === 'of 0.12.0') await admin.set('test:limits:seeds', '1 2');
      const newcomer = new Replica(login);
      try {
        await until(async () => (await admin.get('test:limits:seeds')) === newcomer.seeds);
        expect(newcomer.seeds).not.to.equal(seeds);
        await admin.call('ACL', 'SETUSER', 'default', 'on', 'nopass', '~*', '+@all');
        await published(10);
        await until(() => newcomer.seeds === one.seeds);
        expect([one.seeds, other.seeds, await admin.get('test:limits:seeds')]).to.deep.equal([
          seeds,
          seeds,
          seeds,
        ]);
        expect([one.admitted(1), newcomer.admitted(1)]).to.deep.equal([0, 1]);
        await until(() => newcomer.count('192.0.2.1') === 11);
      } finally {
        newcomer.close();
        admin.disconnect();
      }
    });

  it("logs Redis's own error when it refuses a transaction", async () => {
    await redis.call('ACL', 'SETUSER', 'default', '-hincrby');
    one.admitted(1);
    await until(() => one.lines.length > 0);
    expect(one.lines[0]).to.include('NOPERM').and.not.include('EXECABORT');
  });

  it('holds for each alone while Redis hangs, and counts nothing twice when it goes on', async () => {
    server.signal('SIGSTOP');
    expect(one.admitted(2, '192.0.2.1')).to.equal(2);
    await until(() => one.lines.length > 0);
    expect(one.lines[0]).to.include('rate limits apply per replica');
    expect(one.admitted(2, '192.0.2.1')).to.equal(2);
    server.signal('SIGCONT');
    await published(4);
    other.admitted(1, '192.0.2.1');
    await until(() => other.count('192.0.2.1') === 5);
    expect(other.admitted(9, '192.0.2.1')).to.equal(5);
    await until(() => one.lines.length === 2);
    expect(one.lines[1]).to.include('rate limits are shared between replicas again');
  });
});
