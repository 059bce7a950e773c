import { appendFileSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { createServer } from 'node:tls';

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

const ACL = /^user gateway on >PASSWORD (.*)$/m
  .exec(readFileSync('docs/guides/persistent-cache.md', 'utf8'))![1]!
  .split(' ');

function tierOf(options: Partial<RedisOptions>, received: Purge[] = []): RedisTier {
  return new RedisTier(
    {
      provider: 'redis',
      client: 'standard',
      endpoints: [],
      db: 0,
      keyPrefix: 'trickster',
      readTimeoutMs: 250,
      writeTimeoutMs: 3_000,
      connectTimeoutMs: 5_000,
      retry: { minMs: 10, maxMs: 100 },
      cache: 'default',
      logger: createLogger('silent'),
      ...options,
    },
    { purged: (purge) => received.push(purge), isInMemory: () => false },
  );
}

/** Two replicas: one has what the other has written, and hears of its purges. That holds again after `change`. */
async function expectShared(options: Partial<RedisOptions>, change?: () => Promise<unknown>): Promise<void> {
  const received: Purge[] = [];
  const [first, second] = [tierOf(options, received), tierOf(options, received)];
  const check = async (tag: string): Promise<void> => {
    await until(async () => {
      await first.write(ADDRESS, { bytes: BYTES, usefulMs: 60_000 }).catch(() => undefined);
      return (await second.read(ADDRESS).catch(() => undefined))?.equals(BYTES) === true;
    });
    await first.purge({ by: 'tag', value: tag, isSoft: false, atMs: 1 });
    await until(() => received.some((purge) => purge.by === 'tag' && purge.value === tag));
    await first.purge({ by: 'uri', value: ADDRESS.uri, isSoft: false, atMs: 1 });
    expect(await second.read(ADDRESS)).to.equal(undefined);
  };
  try {
    await check('before');
    await change?.();
    if (change) await check('after');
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

  for (const client of ['standard', 'cluster'] as const)
    it(`as ${client}, with a CA that is replaced`, async () => {
      const options = await startTlsCluster('--cluster-announce-ip', '127.0.0.1');
      await expectShared({ ...options, client }, () => {
        const authority = new TestAuthority();
        const { certificate, privateKey } = authority.server(['localhost']);
        folder.write('cluster-ca.pem', authority.certificate);
        const files = [
          ...['tls-cert-file', folder.write('next.pem', certificate)],
          ...['tls-key-file', folder.write('next.key', privateKey)],
        ];
        return administer(
          servers[0]!,
          ['CONFIG', 'SET', ...files],
          ['CLIENT', 'KILL', 'TYPE', 'normal'],
          ['CLIENT', 'KILL', 'TYPE', 'pubsub'],
        );
      });
    });

  it('in the configured database', async () => {
    await expectShared({ endpoints: [{ host: '127.0.0.1', port: (await start()).port }], db: 1 });
  });

  for (const client of ['standard', 'cluster'] as const)
    it(`but never in database 0 if a ${client} server refuses the configured one`, async () => {
      const { port } = client === 'cluster' ? await startCluster() : await start('--databases', '1');
      const [tier, admin] = [
        tierOf({ client, endpoints: [{ host: '127.0.0.1', port }], db: 1 }),
        new Redis({ port }),
      ];
      const connections = async (): Promise<number> =>
        Number(/total_connections_received:(\d+)/.exec(await admin.info('stats'))?.[1]);
      try {
        const before = await connections();
        await until(async () => {
          const writing = tier.write(ADDRESS, { bytes: BYTES, usefulMs: 60_000 });
          expect(await writing.catch(() => 'failed')).to.equal('failed');
          return (await connections()) > before + 12;
        });
        expect(tier.problem).to.match(/DB index is out of range|SELECT is not allowed/);
        expect(await admin.dbsize()).to.equal(0);
      } finally {
        admin.disconnect();
        await tier.close();
      }
    });

  it('that sentinels name', async () => {
    const sentinel = await RedisServer.startSentinel(await start(), folder);
    servers.push(sentinel);
    const endpoints = [{ host: '127.0.0.1', port: sentinel.port }];
    await expectShared({ client: 'sentinel', endpoints, sentinelMaster: 'mymaster' });
  });

  /** Its certificate names `localhost`. */
  async function startTlsCluster(...announcement: readonly string[]): Promise<Partial<RedisOptions>> {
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
        folder.at(`${bus}.conf`),
      ],
      ...announcement,
    );
    const node = new Redis(server.port, '127.0.0.1');
    await node.cluster('ADDSLOTSRANGE', 0, 16_383);
    await until(async () => (await node.cluster('INFO')).includes('cluster_state:ok'));
    node.disconnect();
    const endpoints = [{ host: 'localhost', port }];
    return { client: 'cluster', endpoints, tls: { caFile, isVerified: true } };
  }

  it('as a cluster with TLS, whose nodes announce a host name', async () => {
    await expectShared(
      await startTlsCluster(
        '--cluster-announce-hostname',
        'localhost',
        '--cluster-preferred-endpoint-type',
        'hostname',
      ),
    );
  });

  it("as a cluster with TLS, whose nodes announce an address and have the endpoint's certificate", async () => {
    await expectShared(await startTlsCluster('--cluster-announce-ip', '127.0.0.1'));
  });

  it('unless the certificate of a node has neither name, which is reported', async () => {
    const authority = new TestAuthority();
    const { certificate: cert, privateKey: key } = authority.server(['other.test']);
    const port = await freePort();
    const node = createServer({ cert, key }, (socket) => socket.on('error', () => undefined)).listen(
      port,
      '127.0.0.1',
    );
    const options = await startTlsCluster(
      '--cluster-announce-ip',
      '127.0.0.1',
      '--cluster-announce-tls-port',
      String(port),
    );
    appendFileSync(folder.at('cluster-ca.pem'), authority.certificate);
    const tier = tierOf(options);
    try {
      await until(() => tier.problem?.includes('check tls.server_name') === true);
    } finally {
      await tier.close();
      node.close();
    }
  });

  for (const client of ['standard', 'cluster'] as const)
    it(`unless a ${client} server has a certificate of another CA, which is reported`, async () => {
      const options = await startTlsCluster('--cluster-announce-ip', '127.0.0.1');
      folder.write('cluster-ca.pem', new TestAuthority().certificate);
      const tier = tierOf({ ...options, client });
      try {
        await until(() => tier.problem !== undefined);
        expect(tier.problem).to.match(/certificate.*; check tls.server_name and tls.ca_file/);
        // Mocha fails the test if one of the next attempts throws an uncaught error.
        await sleep(1_000);
      } finally {
        await tier.close();
      }
    });

  async function startCluster(): Promise<RedisServer> {
    const bus = String(await freePort());
    const server = await start(
      ...['--cluster-enabled', 'yes', '--cluster-port', bus],
      ...['--cluster-config-file', folder.at(`${bus}.conf`), '--cluster-announce-ip', '127.0.0.1'],
    );
    const node = new Redis(server.port, '127.0.0.1');
    await node.cluster('ADDSLOTSRANGE', 0, 16_383);
    await until(async () => (await node.cluster('INFO')).includes('cluster_state:ok'));
    node.disconnect();
    return server;
  }

  async function administer(server: RedisServer, ...commands: readonly (readonly string[])[]): Promise<void> {
    const admin = new Redis(server.port, '127.0.0.1');
    for (const [name = '', ...words] of commands) await admin.call(name, ...words);
    admin.disconnect();
  }

  for (const client of ['standard', 'sentinel', 'cluster'] as const)
    it(`as ${client}, with the ACL of the manual and a password that is rotated`, async () => {
      const server = client === 'cluster' ? await startCluster() : await start();
      const entry = client === 'sentinel' ? await RedisServer.startSentinel(server, folder) : server;
      servers.push(entry);
      await administer(server, ['ACL', 'SETUSER', 'gateway', 'on', '>old', ...ACL]);
      const password = { file: folder.write('rotated', 'old') };
      await expectShared(
        { client, endpoints: [{ host: '127.0.0.1', port: entry.port }], username: 'gateway', password },
        () => {
          folder.write('rotated', 'new');
          return administer(
            server,
            ['ACL', 'SETUSER', 'gateway', '<old', '>new'],
            ['CLIENT', 'KILL', 'USER', 'gateway'],
          );
        },
      );
    });

  it("as a cluster, or report Redis's error if the ACL forbids that", async () => {
    const server = await startCluster();
    const endpoints = [{ host: '127.0.0.1', port: server.port }];
    await expectShared({ client: 'cluster', endpoints });
    await administer(server, ['ACL', 'SETUSER', 'gateway', 'on', '>pw', '~*', '&*', '+@all', '-cluster']);
    const tier = tierOf({ client: 'cluster', endpoints, username: 'gateway', password: { text: 'pw' } });
    await until(() => tier.problem?.includes('NOPERM') === true).finally(() => tier.close());
  });
});
