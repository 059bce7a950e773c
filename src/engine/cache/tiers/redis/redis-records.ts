import { randomBytes } from 'node:crypto';

import { isSeriesKey } from '../../stores/series-key.js';
import type { TierAddress } from '../lower-tier.js';
import type { TierRecord } from '../tier-backing.js';
import type { RedisClient } from './create-client.js';
import { digestOf, type RedisKeys } from './redis-keys.js';

/** The field of a URL's hash that holds its generation. Digests have no colon. */
const GENERATION = 'series:generation';
const GENERATION_LENGTH = 16;
const MIN_GENERATION_MS = 7 * 86_400_000;

/**
 * The layout of records in Redis. The objects of a URL are the fields of one hash, so a purge deletes them without knowing their keys.
 *
 * All series of a database share one URL, and in one hash they could neither expire nor be evicted separately. Each has its own key
 * instead. Its value begins with a random generation that is kept in the hash, so deleting the hash invalidates the series too.
 */
export class RedisRecords {
  readonly #client: RedisClient;
  readonly #keys: RedisKeys;

  constructor(client: RedisClient, keys: RedisKeys) {
    this.#client = client;
    this.#keys = keys;
  }

  async read({ key, uri }: TierAddress): Promise<Buffer | undefined> {
    const hash = this.#hashOf(uri);
    if (!isSeriesKey(key)) return bufferOf(await this.#client.hgetBuffer(hash, digestOf(key)));
    const [value, generation] = await Promise.all([
      this.#client.getBuffer(this.#keys.series(key)),
      this.#client.hget(hash, GENERATION),
    ]);
    const record = bufferOf(value);
    const isCurrent = record?.toString('latin1', 0, GENERATION_LENGTH) === generation;
    return isCurrent ? record.subarray(GENERATION_LENGTH) : undefined;
  }

  async write({ key, uri }: TierAddress, { bytes, usefulMs }: TierRecord): Promise<void> {
    const hash = this.#hashOf(uri);
    const ttlMs = Math.ceil(usefulMs);
    if (!isSeriesKey(key)) {
      repliesOf(await this.#client.multi().hset(hash, digestOf(key), bytes).pexpire(hash, ttlMs).exec());
      return;
    }
    const generation = await this.#generationOf(hash, Math.max(ttlMs, MIN_GENERATION_MS));
    await this.#client.set(this.#keys.series(key), Buffer.concat([generation, bytes]), 'PX', ttlMs);
  }

  async remove({ key, uri }: TierAddress): Promise<void> {
    if (isSeriesKey(key)) await this.#client.unlink(this.#keys.series(key));
    else await this.#client.hdel(this.#hashOf(uri), digestOf(key));
  }

  async #generationOf(hash: string, ttlMs: number): Promise<Buffer> {
    const fresh = randomBytes(GENERATION_LENGTH / 2).toString('hex');
    const transaction = this.#client.multi().hsetnx(hash, GENERATION, fresh).pexpire(hash, ttlMs);
    const [, , generation] = repliesOf(await transaction.hget(hash, GENERATION).exec());
    return Buffer.from(String(generation), 'latin1');
  }

  #hashOf(uri: string): string {
    return this.#keys.url(digestOf(uri));
  }
}

function bufferOf(reply: unknown): Buffer | undefined {
  return Buffer.isBuffer(reply) ? reply : undefined;
}

/** Throws the first error of a transaction. */
function repliesOf(results: readonly [error: Error | null, reply: unknown][] | null): readonly unknown[] {
  return (results ?? []).map(([error, reply]) => {
    if (error) throw error;
    return reply;
  });
}
