import { expect } from 'chai';
import { Redis } from 'ioredis';

import type { Purge } from '../../../src/engine/cache/stores/purge.js';
import { RedisTier } from '../../../src/engine/cache/tiers/redis/redis-tier.js';
import type { RedisOptions } from '../../../src/engine/cache/tiers/tier-options.js';
import { createLogger } from '../../../src/shared/telemetry/logger.js';
import { TestAuthority } from '../../support/certificates.js';
import { freePort } from '../../support/free-port.js';
import { describeWithRedis, RedisServer } from '../../support/redis-server.js';
import { TemporaryDirectory } from '../../support/temporary-directory.js';
import { until } from '../../support/until.js';

const ADDRESS = { key: 'key', uri: 'http://a.test/' };
const BYTES = Buffer.from('a record');

/** Two replicas: one has what the other has written, and hears of its purges. */
async function expectShared(options: Partial<RedisOptions>): Promise<void> {
  const received: Purge[] = [];
  const [first, second] = [1, 2].map(
    () =>
      new RedisTier(
        {
          provider: 'redis',
          client: 'standard',
          endpoints: [],
          db: 0,
          keyPrefix: 'test',
          readTimeoutMs: 250,
          writeTimeoutMs: 3_000,
          connectTimeoutMs: 5_000,
          retry: { minMs: 10, maxMs: 100 },
          cache: 'default',
          logger: createLogger('silent'),
          ...options,
        },
        { purged: (purge) => received.push(purge), isInMemory: () => false },
      ),
  );
  if (!first || !second) throw new Error('there are two');
  try {
    await until(async () => {
      await first.write(ADDRESS, { bytes: BYTES, usefulMs: 60_000 }).catch(() => undefined);
      return (await second.read(ADDRESS).catch(() => undefined))?.equals(BYTES) === true;
    });
    await first.purge({ by: 'tag', value: 'a', isSoft: false, atMs: 1 });
    await until(() => received.some(({ by }) => by === 'tag'));
    await first.purge({ by: 'uri', value: ADDRESS.uri, isSoft: false, atMs: 1 });
    expect(await second.read(ADDRESS)).to.equal(undefined);
  } finally {
    for (const tier of [first, second]) await tier.close();
  }
}

describeWithRedis('replicas share a cache by Redis', () => {
  const folder = new TemporaryDirectory();
  const servers: RedisServer[] = [];
  const start = async (...args: readonly string[]): Promise<RedisServer> => {
    const server = await RedisServer.start(...args);
    servers.push(server);
    return server;
  };

  afterEach(async () => {
    for (const server of servers.splice(0)) await server.stop();
  });

  after(() => {
    folder.remove();
  });

  it('with TLS and a password from a file', async () => {
    const authority = new TestAuthority();
    const { certificate, privateKey } = authority.server(['redis.test']);
    const caFile = folder.write('ca.pem', authority.certificate);
    const port = await freePort();
    await start(
      ...['--tls-port', String(port), '--tls-auth-clients', 'no', '--requirepass', 's3cret'],
      ...['--tls-cert-file', folder.write('redis.pem', certificate)],
      ...['--tls-key-file', folder.write('redis.key', privateKey), '--tls-ca-cert-file', caFile],
    );
    await expectShared({
      endpoints: [{ host: '127.0.0.1', port }],
      password: { file: folder.write('password', 's3cret\n') },
      tls: { caFile, serverName: 'redis.test', isVerified: true },
    });
  });

  it('that sentinels name', async () => {
    const sentinel = await RedisServer.startSentinel(await start(), folder);
    servers.push(sentinel);
    const endpoints = [{ host: '127.0.0.1', port: sentinel.port }];
    await expectShared({ client: 'sentinel', endpoints, sentinelMaster: 'mymaster' });
  });

  it('as a cluster with TLS, whose nodes announce a host name', async () => {
    const authority = new TestAuthority();
    const { certificate, privateKey } = authority.server(['localhost']);
    const caFile = folder.write('cluster-ca.pem', authority.certificate);
    const [port, bus] = [await freePort(), await freePort()];
    const server = await start(
      ...['--tls-port', String(port), '--tls-auth-clients', 'no', '--tls-cluster', 'yes'],
      ...['--tls-cert-file', folder.write('cluster.pem', certificate)],
      ...['--tls-key-file', folder.write('cluster.key', privateKey), '--tls-ca-cert-file', caFile],
      ...[
        '--cluster-enabled',
        'yes',
        '--cluster-port',
        String(bus),
        '--cluster-config-file',
        folder.at('tls.conf'),
      ],
      ...['--cluster-announce-hostname', 'localhost', '--cluster-preferred-endpoint-type', 'hostname'],
    );
    const node = new Redis(server.port, '127.0.0.1');
    await node.cluster('ADDSLOTSRANGE', 0, 16_383);
    await until(async () => (await node.cluster('INFO')).includes('cluster_state:ok'));
    node.disconnect();
    const endpoints = [{ host: 'localhost', port }];
    await expectShared({ client: 'cluster', endpoints, tls: { caFile, isVerified: true } });
  });

  it('as a cluster', async () => {
    const bus = String(await freePort());
    const { port } = await start(
      ...['--cluster-enabled', 'yes', '--cluster-port', bus],
      ...['--cluster-config-file', folder.at('nodes.conf'), '--cluster-announce-ip', '127.0.0.1'],
    );
    const node = new Redis(port, '127.0.0.1');
    await node.cluster('ADDSLOTSRANGE', 0, 16_383);
    await until(async () => (await node.cluster('INFO')).includes('cluster_state:ok'));
    node.disconnect();
    await expectShared({ client: 'cluster', endpoints: [{ host: '127.0.0.1', port }] });
  });
});
