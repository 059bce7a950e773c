import { expect } from 'chai';
import { Redis } from 'ioredis';

import { redisFault } from '../../../src/engine/cache/tiers/redis/redis-fault.js';
import { describeWithRedis, RedisServer } from '../../support/redis-server.js';

describeWithRedis('faults of Redis', () => {
  it('are told in words of the server, or as what they mean', async () => {
    const server = await RedisServer.start('--maxmemory', '1', '--maxmemory-policy', 'noeviction');
    const client = new Redis(server.port, '127.0.0.1', { enableOfflineQueue: false, lazyConnect: true });
    try {
      const early: unknown = await client.get('a').catch((error: unknown) => error);
      expect(redisFault(early, false).message).to.equal('Redis is unreachable');
      if (client.status !== 'ready') await new Promise((resolve) => client.once('ready', resolve));
      const full: unknown = await client
        .multi()
        .set('a', 'b')
        .exec()
        .catch((error: unknown) => error);
      expect(redisFault(full, true).message).to.contain('OOM').and.to.contain('maxmemory');
    } finally {
      client.disconnect();
      await server.stop();
    }
  });
});
