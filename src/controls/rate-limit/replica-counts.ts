import type { RateLimit } from './config.js';
import { PublishedCounts, type UnpublishedCount } from './published-counts.js';
import type { AccessControl } from '../../shared/ir/access-control.js';
import type { Logger } from '../../shared/telemetry/logger.js';
import type { List } from '../../shared/util/collections/list.js';
import { messageOf } from '../../shared/util/errors.js';
import { ProblemLog } from '../../engine/cache/tiers/problem-log.js';
import type { RedisClient } from '../../engine/cache/tiers/redis/create-client.js';
import type { RedisOptions } from '../../engine/cache/tiers/tier-options.js';

/** How long a replica counts locally before it publishes its counts, in ms. */
const TURN_MS = 200;
/** How often replicas verify that they all derive the same keys. */
const AGREE_MS = 10_000;
/** The maximum number of keys in one exchange. More would overload Redis and the process. */
const MAX_KEYS = 5_000;
/** A connection outage is logged after this long. */
const TIMEOUT_MS = 5_000;

interface Shared {
  readonly limit: RateLimit;
  readonly counts: PublishedCounts;
}

/**
 * Rate limits across replicas. Each replica counts locally and exchanges its counts through Redis several
 * times a second, so no request waits for Redis. Without Redis, each replica continues alone.
 */
export class ReplicaCounts {
  readonly #options: RedisOptions;
  readonly #problems: ProblemLog;
  #limits: readonly Shared[] = [];
  #client: RedisClient | undefined;
  #timer: NodeJS.Timeout | undefined;
  /** The hash seeds from which all replicas derive their keys. */
  #seeds: readonly [number, number] | undefined;
  #agreedAt = -Infinity;
  #connectedAt = 0;
  #lastError = 'no response';
  #closed = false;

  constructor(options: RedisOptions, logger: Logger) {
    this.#options = options;
    this.#problems = new ProblemLog(logger);
  }

  /**
   * Sets the controls whose counts are exchanged. `memoryOf` returns the memory in which the workers count for a
   * control.
   */
  follow(controls: List<AccessControl>, memoryOf: (control: string) => SharedArrayBuffer | undefined): void {
    this.#limits = controls.flatMap((limit) => {
      if (limit.type !== 'rate-limit' || limit.requests === 0) return [];
      const memory = memoryOf(limit.key);
      return memory ? [{ limit, counts: new PublishedCounts(memory) }] : [];
    });
    this.#useSeeds();
    if (this.#limits.length > 0 && !this.#timer) this.#turnLater();
  }

  close(): void {
    this.#closed = true;
    clearTimeout(this.#timer);
    this.#client?.disconnect();
  }

  #turnLater(): void {
    if (this.#closed) return;
    this.#timer = setTimeout(() => {
      void this.#turn().finally(() => {
        this.#turnLater();
      });
    }, TURN_MS).unref();
  }

  async #turn(): Promise<void> {
    if (this.#limits.length === 0) return;
    try {
      const client = await this.#connect();
      if (!client) return;
      if (performance.now() - this.#agreedAt > AGREE_MS) await this.#agree(client);
      await Promise.all(this.#limits.map((shared) => this.#exchange(client, shared)));
      this.#problems.settle('rate limits are shared between replicas again');
    } catch (error) {
      // Repeating the agreement shows whether Redis responds again, even if there are no counts to exchange.
      this.#agreedAt = -Infinity;
      if (!this.#closed) this.#report(messageOf(error));
    }
  }

  #report(reason: string): void {
    this.#problems.report('Redis is unavailable, rate limits apply per replica', reason);
  }

  /** Undefined while there is no connection. The client is slow to load, so it is loaded on demand. */
  async #connect(): Promise<RedisClient | undefined> {
    if (!this.#client) {
      const { createClient } = await import('../../engine/cache/tiers/redis/create-client.js');
      if (this.#closed) return undefined;
      this.#client = createClient(this.#options);
      this.#connectedAt = performance.now();
      // The client reconnects by itself.
      this.#client.on('error', (error) => (this.#lastError = messageOf(error)));
    }
    const now = performance.now();
    if (this.#client.status === 'ready') {
      this.#connectedAt = now;
      return this.#client;
    }
    // The next connection may reach another server, or one that has lost its data.
    this.#agreedAt = -Infinity;
    if (now - this.#connectedAt > TIMEOUT_MS) this.#report(this.#lastError);
    return undefined;
  }

  /** The first replica chooses the seeds from which keys are derived. */
  async #agree(client: RedisClient): Promise<void> {
    const key = `${this.#options.keyPrefix}:limits:seeds`;
    const own = this.#seeds ?? this.#limits[0]?.counts.seeds ?? [0, 0];
    await client.set(key, own.join(' '), 'NX');
    const [a = NaN, b = NaN] = ((await client.get(key)) ?? '').split(' ').map(Number);
    if (!Number.isInteger(a) || !Number.isInteger(b)) throw new Error(`${key} contains unexpected data`);
    this.#seeds = [a, b];
    this.#useSeeds();
    this.#agreedAt = performance.now();
  }

  #useSeeds(): void {
    if (!this.#seeds) return;
    for (const { counts } of this.#limits) counts.seeds = this.#seeds;
  }

  /** Counts that are lost in transit remain known only to this replica. */
  async #exchange(client: RedisClient, { limit, counts }: Shared): Promise<void> {
    const now = Math.floor(Date.now() / limit.windowMs) | 0;
    const unpublished = counts.take(now, MAX_KEYS);
    await Promise.all(
      [...new Set(unpublished.map(({ window }) => window))].map(async (window) => {
        const own = unpublished.filter((one) => one.window === window);
        const { totals, previous } = await this.#notify(client, limit, window, own);
        own.forEach((one, index) => {
          counts.learn(one, Number(totals[index]), Number(previous[index]));
        });
      }),
    );
  }

  async #notify(
    client: RedisClient,
    limit: RateLimit,
    window: number,
    published: readonly UnpublishedCount[],
  ) {
    // The braces are a hash tag, which keeps the keys of a limit on one node of a Redis cluster.
    const keyOf = (of: number): string =>
      `${this.#options.keyPrefix}:limits:{${limit.key}}:${String(limit.windowMs)}:${String(of)}`;
    const pipeline = client.pipeline();
    pipeline.hmget(keyOf(window - 1), ...published.map(({ key }) => key));
    for (const { key, requests } of published) pipeline.hincrby(keyOf(window), key, requests);
    pipeline.pexpire(keyOf(window), 3 * limit.windowMs);
    const results = (await pipeline.exec()) ?? [];
    const [previous, ...totals] = results.map(([error, result]) => {
      if (error) throw error;
      return result;
    });
    return { totals, previous: Array.isArray(previous) ? (previous as readonly unknown[]) : [] };
  }
}
