import { createHash } from 'node:crypto';

import type { Logger } from '../../../../telemetry/logger.js';
import { messageOf } from '../../../../util/errors.js';
import type { Purge } from '../../stores/purge.js';
import type { TierAddress } from '../lower-tier.js';
import { MissedPurges } from '../missed-purges.js';
import { ProblemLog } from '../problem-log.js';
import type { BackingEvents, TierBacking, TierRecord, TierUsage } from '../tier-backing.js';
import type { RedisOptions } from '../tier-options.js';
import { createClient, type RedisClient } from './create-client.js';
import { PurgeFeed } from './purge-feed.js';
import { redisFault } from './redis-fault.js';

/** Of what lies in Redis besides records: keys, and what is under them. It is part of every key. */
export const REDIS_VERSION = 1;

/** How often purges are tried again that Redis did not take, in ms. */
const RETRY_MS = 1_000;

/**
 * Keeps records in Redis, for all replicas. What lies under one URI is one hash, so that an unsafe request drops it without knowing which
 * keys there are.
 */
export class RedisTier implements TierBacking {
  readonly usage: TierUsage = { objects: undefined, bytes: undefined, maxBytes: undefined, evictions: 0 };
  readonly #client: RedisClient;
  readonly #update: PurgeFeed;
  readonly #log: ProblemLog;
  readonly #prefix: string;
  readonly #missed = new MissedPurges();
  readonly #retry: NodeJS.Timeout;

  constructor(
    options: RedisOptions & { readonly cache: string; readonly logger: Logger },
    events: BackingEvents,
  ) {
    const { keyPrefix, cache, logger } = options;
    this.#log = new ProblemLog(logger);
    this.#prefix = `${keyPrefix}:${String(REDIS_VERSION)}:${cache}`;
    this.#client = createClient(options);
    this.#client.on('error', (error: unknown) => {
      this.#log.report('redis cannot be used, going on without it', messageOf(error));
    });
    this.#update = new PurgeFeed({
      client: this.#client,
      listener: createClient(options),
      prefix: this.#prefix,
      events,
      onReady: () => {
        this.#log.settle('redis is in use again');
      },
    });
    this.#retry = setInterval(() => {
      if (!this.#missed.isEmpty && this.#client.status === 'ready') void this.#catchUp();
    }, RETRY_MS);
  }

  async read(address: TierAddress): Promise<Buffer | undefined> {
    // Purges may have been missed: what is there may be what they meant.
    if (!this.#update.isComplete) return undefined;
    const record: unknown = await this.#try(() =>
      this.#client.hgetBuffer(this.#keyOf(address.uri), fieldOf(address)),
    );
    return Buffer.isBuffer(record) ? record : undefined;
  }

  async write(address: TierAddress, { bytes, usefulMs }: TierRecord): Promise<void> {
    const key = this.#keyOf(address.uri);
    const results = await this.#try(() =>
      this.#client.multi().hset(key, fieldOf(address), bytes).pexpire(key, Math.ceil(usefulMs)).exec(),
    );
    const failed = results?.find(([error]) => error)?.[0];
    if (failed) throw failed;
  }

  async remove(address: TierAddress): Promise<void> {
    try {
      await this.#try(() => this.#client.hdel(this.#keyOf(address.uri), fieldOf(address)));
    } catch (error) {
      this.#missed.add({ by: 'uri', value: address.uri, isSoft: false, atMs: Date.now() });
      throw error;
    }
  }

  async purge(purge: Purge): Promise<void> {
    try {
      await this.#try(async () => {
        if (purge.by === 'uri') await this.#client.unlink(this.#keyOf(purge.value));
        await this.#update.notify(purge);
      });
    } catch (error) {
      this.#missed.add(purge);
      throw error;
    }
  }

  close(): Promise<void> {
    clearInterval(this.#retry);
    this.#update.close();
    this.#client.disconnect();
    return Promise.resolve();
  }

  #keyOf(uri: string): string {
    return `${this.#prefix}:${digestOf(uri)}`;
  }

  async #catchUp(): Promise<void> {
    for (const purge of this.#missed.take()) await this.purge(purge).catch(() => undefined);
  }

  async #try<T>(work: () => Promise<T>): Promise<T> {
    try {
      return await work();
    } catch (error) {
      // What a server says that can be reached; who cannot be reached is reported by the connection.
      const isConnected = this.#client.status === 'ready';
      const fault = redisFault(error, isConnected);
      if (isConnected) this.#log.report('redis refuses what it is asked', fault.message);
      throw fault;
    }
  }
}

function fieldOf({ key }: TierAddress): string {
  return digestOf(key);
}

/** 132 bits: nobody finds two of one digest. */
function digestOf(text: string): string {
  return createHash('sha256').update(text).digest('base64url').slice(0, 22);
}
