import { runningMs } from '../../shared/util/async/running-clock.js';
import type { PublishedCounts, UnpublishedCount } from './published-counts.js';
import { publishCounts, publishTimes } from './redis-counts.js';
import type { Logger } from '../../shared/telemetry/logger.js';
import { describeFault, isOffline, redisFault } from '../../engine/cache/tiers/redis/redis-fault.js';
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
/** How often a replica verifies that Redis still has the counts of an idle limit. Many limits lengthen the interval. */
const VERIFY_MS = 1_000;
const VERIFY_MS_PER_LIMIT = 10;
/** Evictions that recur within this time are logged once. */
const EVICTION_QUIET_MS = 600_000;

/**
 * Rate limits across replicas. Each replica counts locally and exchanges its counts through Redis several
 * times a second, so no request waits for Redis. Without Redis, each replica continues alone.
 */
export class ReplicaCounts {
  readonly #options: RedisOptions;
  readonly #problems: ProblemLog;
  readonly #evictions: ProblemLog;
  readonly #id = crypto.randomUUID();
  #limits: readonly PublishedCounts[] = [];
  #client: RedisClient | undefined;
  #timer: NodeJS.Timeout | undefined;
  /** The hash seeds from which all replicas derive their keys. */
  #seeds: readonly [number, number] | undefined;
  /** The Unix time in ms at which the seeds were first stored in Redis. */
  #seedsSinceMs = Infinity;
  #agreedAt = -Infinity;
  #connectedAt = 0;
  #lastError = 'no response';
  #closed = false;

  constructor(options: RedisOptions, logger: Logger) {
    this.#options = options;
    this.#problems = new ProblemLog(logger);
    this.#evictions = new ProblemLog(logger);
  }

  /** Sets the limits whose counts are exchanged. */
  follow(limits: readonly PublishedCounts[]): void {
    this.#limits = limits;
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
      // New seeds are verified more often, because a replica with older ones may be about to reconnect.
      const intervalMs = Math.min(AGREE_MS, Math.abs(Date.now() - this.#seedsSinceMs) / 4);
      if (performance.now() - this.#agreedAt > intervalMs) await this.#agree(client);
      const exchanges = this.#limits.flatMap((counts) => this.#exchangeAll(client, counts));
      // Even after a failure, the next turn must not overlap this one.
      await Promise.allSettled(exchanges);
      await Promise.all(exchanges);
      this.#evictions.settle('Redis keeps the counts of rate limits again', EVICTION_QUIET_MS);
      this.#problems.settle('rate limits are shared between replicas again');
    } catch (error) {
      // Repeating the agreement shows whether Redis responds again, even if there are no counts to exchange.
      this.#agreedAt = -Infinity;
      if (!this.#closed) this.#report(describeFault(redisFault(error, true)));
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
      this.#connectedAt = runningMs();
      // The client reconnects by itself.
      this.#client.on('error', (error) => {
        if (!isOffline(error)) this.#lastError = messageOf(error);
      });
    }
    const now = runningMs();
    if (this.#client.status === 'ready') {
      this.#connectedAt = now;
      return this.#client;
    }
    // The next connection may reach another server, or one that has lost its data.
    this.#agreedAt = -Infinity;
    if (now - this.#connectedAt > TIMEOUT_MS) this.#report(this.#lastError);
    return undefined;
  }

  /**
   * The first replica chooses the seeds from which keys are derived. If Redis loses them, the oldest seeds win, because
   * a replica that changes its seeds loses its counts.
   */
  async #agree(client: RedisClient): Promise<void> {
    const key = `${this.#options.keyPrefix}:limits:seeds`;
    const local = (this.#seeds ?? this.#limits[0]?.table.seeds ?? [0, 0]).join(' ');
    await client.set(key, local, 'NX');
    const [stored, record] = await Promise.all([client.get(key), client.get(`${key}:since`)]);
    const storedSinceMs = sinceMsOf(stored, record);
    const seeds = this.#seedsSinceMs < storedSinceMs ? local : (stored ?? local);
    const parsed = parseSeeds(seeds, key);
    const sinceMs = Math.min(this.#seedsSinceMs, storedSinceMs);
    if (seeds !== stored) await client.set(key, seeds);
    if (record !== `${seeds} ${sinceMs}`) await client.set(`${key}:since`, `${seeds} ${sinceMs}`);
    this.#seeds = parsed;
    this.#seedsSinceMs = sinceMs;
    this.#useSeeds();
    this.#agreedAt = performance.now();
  }

  #useSeeds(): void {
    if (!this.#seeds) return;
    for (const { table } of this.#limits) table.seeds = this.#seeds;
  }

  /** Starts an exchange for each window that has new counts, or is due to be verified. */
  #exchangeAll(client: RedisClient, published: PublishedCounts): readonly Promise<void>[] {
    const { limit, exchangedAt } = published;
    const now = Math.floor(Date.now() / limit.windowMs) | 0;
    const unpublished = published.take(now, MAX_KEYS);
    const windows = new Set(unpublished.map(({ window }) => window));
    const dueAt = performance.now() - Math.max(VERIFY_MS, VERIFY_MS_PER_LIMIT * this.#limits.length);
    for (const [window, at] of exchangedAt) {
      if (Math.abs(now - window) > 1) exchangedAt.delete(window);
      else if (at < dueAt) windows.add(window);
    }
    return [...windows].map((window) =>
      this.#exchange(
        client,
        published,
        window,
        unpublished.filter((one) => one.window === window),
      ),
    );
  }

  /** Counts that are lost in transit remain known only to this replica. */
  async #exchange(
    client: RedisClient,
    published: PublishedCounts,
    window: number,
    counts: readonly UnpublishedCount[],
  ): Promise<void> {
    const { limit, exchangedAt } = published;
    const publication = { keyPrefix: this.#options.keyPrefix, replica: this.#id, limit, window, counts };
    const hasPublished = exchangedAt.has(window);
    exchangedAt.set(window, performance.now());
    const receipt = await publishCounts(client, publication);
    if (hasPublished && receipt.isFirst) {
      published.restart(window, counts);
      // A positional hash is new to this replica if an earlier release has just created it.
      if (!receipt.hash.isPositional)
        this.#evictions.report(
          'Redis has lost counts of rate limits, which are published again',
          `the counts of ${limit.key} were evicted, or Redis has restarted`,
        );
    }
    for (const { count, current, previous } of receipt.shared) published.learn(count, current, previous);
    await publishTimes(client, publication, receipt);
  }
}

function parseSeeds(text: string, key: string): readonly [number, number] {
  const [a = NaN, b = NaN] = text.split(' ').map(Number);
  if (!Number.isInteger(a) || !Number.isInteger(b)) throw new Error(`${key} contains unexpected data`);
  return [a, b];
}

/**
 * Returns when the seeds were first stored. `record` has the form `SEED SEED MS`. Seeds without a matching record count
 * as new.
 */
function sinceMsOf(seeds: string | null, record: string | null): number {
  const [, recordedSeeds, ms] = /^(.+) (\d+)$/.exec(record ?? '') ?? [];
  return recordedSeeds === seeds ? Number(ms) : Date.now();
}
