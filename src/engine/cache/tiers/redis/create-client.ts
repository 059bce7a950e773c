import { readFileSync } from 'node:fs';
import type { ConnectionOptions } from 'node:tls';

import { Cluster, Redis, type RedisOptions as ClientOptions } from 'ioredis';

import type { RedisOptions, RedisPassword, RedisTls } from '../tier-options.js';

export type RedisClient = Redis | Cluster;

/** What connections to single servers and to those of a cluster have in common. */
type ConnectionSettings = Pick<
  ClientOptions,
  | 'protocol'
  | 'connectTimeout'
  | 'commandTimeout'
  | 'autoResendUnfulfilledCommands'
  | 'maxRetriesPerRequest'
  | 'disableClientInfo'
  | 'keepAlive'
  | 'username'
  | 'password'
  | 'tls'
>;

/**
 * What cannot be asked at once is not asked: the backend is faster than a connection that has to be made. Throws when a file that the options
 * name cannot be read.
 */
export function createClient(options: RedisOptions): RedisClient {
  const common = commonOptions(options);
  return options.client === 'cluster' ? createCluster(options, common) : createSingle(options, common);
}

function createSingle(options: RedisOptions, common: ConnectionSettings): Redis {
  const redis: Redis = new Redis({
    ...common,
    ...placeOf(options),
    db: options.db,
    enableOfflineQueue: false,
    retryStrategy: (times) => {
      renewPassword(redis.options, options.password);
      return pauseOf(options, times);
    },
  });
  return redis;
}

function createCluster(options: RedisOptions, common: ConnectionSettings): Cluster {
  return new Cluster(
    options.endpoints.flatMap((endpoint) => ('host' in endpoint ? [endpoint] : [])),
    {
      redisOptions: common,
      enableOfflineQueue: false,
      slotsRefreshTimeout: options.connectTimeoutMs,
      clusterRetryStrategy: (times) => {
        renewPassword(common, options.password);
        return pauseOf(options, times);
      },
      // Certificates name hosts, not what they resolve to.
      ...(options.tls && {
        dnsLookup: (address, found) => {
          found(null, address);
        },
      }),
    },
  );
}

function commonOptions(options: RedisOptions): ConnectionSettings {
  const { connectTimeoutMs, writeTimeoutMs, username, password, tls } = options;
  return {
    // What every server speaks that has streams.
    protocol: 2,
    disableClientInfo: true,
    connectTimeout: connectTimeoutMs,
    commandTimeout: writeTimeoutMs,
    autoResendUnfulfilledCommands: false,
    maxRetriesPerRequest: 0,
    keepAlive: 10_000,
    ...(username !== undefined && { username }),
    ...(password && { password: textOf(password) }),
    ...(tls && { tls: tlsOf(tls) }),
  };
}

function placeOf({ client, endpoints, sentinelMaster, tls }: RedisOptions) {
  const [first] = endpoints;
  if (client !== 'sentinel') return { ...first };
  return {
    sentinels: endpoints.flatMap((endpoint) => ('host' in endpoint ? [endpoint] : [])),
    name: sentinelMaster ?? 'mymaster',
    // The one that was the master: asking again finds the new one.
    reconnectOnError: (error: Error) => error.message.startsWith('READONLY'),
    ...(tls && { enableTLSForSentinelMode: true, sentinelTLS: tlsOf(tls) }),
  };
}

function tlsOf({ caFile, serverName, isVerified }: RedisTls): ConnectionOptions {
  return {
    rejectUnauthorized: isVerified,
    ...(caFile !== undefined && { ca: readFileSync(caFile) }),
    ...(serverName !== undefined && { servername: serverName }),
  };
}

function textOf(password: RedisPassword): string {
  return 'text' in password ? password.text : readFileSync(password.file, 'utf8').trimEnd();
}

function renewPassword(
  options: { password?: string | undefined },
  password: RedisPassword | undefined,
): void {
  try {
    if (password) options.password = textOf(password);
  } catch {
    // The file is being replaced: what was in it may still be right, and it is looked at again.
  }
}

function pauseOf({ retry }: RedisOptions, times: number): number {
  return Math.min(retry.maxMs, retry.minMs * 2 ** Math.min(times - 1, 20));
}
