/**
 * The counts of one limit in one window are a Redis hash with these fields:
 *
 * - `A:B`: the requests of a key. The other fields may be absent.
 * - `A:B:first`: `REQUESTS MS`, which says that none of the first `REQUESTS` came earlier than `MS` into the window.
 * - `replica:ID`: present while the hash contains what that replica has published.
 */
import type { RedisClient } from '../../engine/cache/tiers/redis/create-client.js';
import type { RateLimit } from './config.js';
import type { WindowCount } from './counter.js';
import { countsNameOf } from './counts-name.js';
import type { UnpublishedCount } from './published-counts.js';

interface Publication {
  readonly keyPrefix: string;
  readonly replica: string;
  readonly limit: RateLimit;
  readonly window: number;
  readonly counts: readonly UnpublishedCount[];
}

/** What all replicas have counted for the key of `count`. */
interface SharedCount {
  readonly count: UnpublishedCount;
  readonly current: WindowCount;
  readonly previous: WindowCount;
}

interface Hash {
  readonly name: string;
  /** It is named after the limit's position. */
  readonly isPositional: boolean;
}

interface Receipt {
  readonly hash: Hash;
  /** The hash had no counts of this replica. */
  readonly isFirst: boolean;
  readonly shared: readonly SharedCount[];
}

/** Adds counts in a transaction, which no eviction can interrupt. */
export async function publishCounts(client: RedisClient, publication: Publication): Promise<Receipt> {
  const { replica, limit, window, counts } = publication;
  const [hash, previousHash] = await Promise.all([
    findHash(client, publication, window),
    counts.length > 0 ? findHash(client, publication, window - 1) : undefined,
  ]);
  const fields = counts.flatMap((count) => [fieldOf(count), firstFieldOf(count)]);
  const transaction = client
    .multi()
    .hsetnx(hash.name, `replica:${replica}`, 0)
    .pexpire(hash.name, 3 * limit.windowMs);
  if (counts.length > 0) transaction.hmget(hash.name, ...fields);
  for (const count of counts) transaction.hincrby(hash.name, fieldOf(count), count.requests);
  // The previous hash may be on another node of a Redis cluster, so it is not part of the transaction.
  const [replies, ofPrevious] = await Promise.all([
    transaction.exec(),
    previousHash && client.hmget(previousHash.name, ...fields),
  ]);
  const [added, , ofWindow] = (replies ?? []).map(([error, reply]) => {
    if (error) throw error;
    return reply;
  });
  const shared = counts.map((count, index) => {
    const before = readCount(ofWindow, index);
    const firstMs = before.requests === 0 ? count.firstMs : Math.min(before.firstMs, count.firstMs);
    const current = { requests: before.requests + count.requests, firstMs };
    return { count, current, previous: readCount(ofPrevious, index) };
  });
  return { hash, isFirst: added === 1, shared };
}

/** Records when the requests of each key began. */
export async function publishTimes(
  client: RedisClient,
  publication: Publication,
  { hash, shared }: Receipt,
): Promise<void> {
  if (shared.length === 0) return;
  const values = shared.flatMap(({ count, current }) => [
    firstFieldOf(count),
    `${current.requests} ${current.firstMs}`,
  ]);
  await client
    .multi()
    .hset(hash.name, ...values)
    .pexpire(hash.name, 3 * publication.limit.windowMs)
    .exec();
}

/**
 * Releases up to 0.14.0 name a hash after the limit's position. All replicas use such a hash if it exists, so counts survive
 * an upgrade and are shared during it. The braces are a hash tag of Redis Cluster.
 */
async function findHash(
  client: RedisClient,
  { keyPrefix, limit }: Publication,
  window: number,
): Promise<Hash> {
  const hashOf = (name: string): string => `${keyPrefix}:limits:{${name}}:${limit.windowMs}:${window}`;
  const [current, positional] = [hashOf(countsNameOf(limit)), hashOf(limit.key)];
  const isPositional = positional !== current && (await client.exists(positional)) === 1;
  return { name: isPositional ? positional : current, isPositional };
}

function fieldOf({ key }: UnpublishedCount): string {
  return `${key.a}:${key.b}`;
}

function firstFieldOf(count: UnpublishedCount): string {
  return `${fieldOf(count)}:first`;
}

/** Requests without a recorded time may have come at the very start of the window. */
function readCount(reply: unknown, index: number): WindowCount {
  const values: readonly unknown[] = Array.isArray(reply) ? reply : [];
  const requests = Number(values[2 * index]) || 0;
  const [timed, firstMs = 0] = String(values[2 * index + 1])
    .split(' ')
    .map(Number);
  return { requests, firstMs: timed === requests && Number.isFinite(firstMs) ? firstMs : 0 };
}
