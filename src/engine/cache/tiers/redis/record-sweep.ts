import type { StoredResponse } from '../../stored-response.js';
import { matches, ownerOf, type Purge, widened } from '../../stores/purge.js';
import { logOf, MAIN_LOG } from '../log-position.js';
import { indexKeyOf } from '../purge-list.js';
import type { RedisClient } from './create-client.js';
import type { RedisKeys } from './redis-keys.js';
import type { RedisRecords } from './redis-records.js';

/** A sweep reads every record, so it waits for this many purges. It begins well before a limit of `PurgeList`. */
const MIN_PURGES = 10_000;
const MIN_ALIKE_PATTERNS = 200;
/** The lock only saves work. It expires if its holder makes no progress for this long. */
const LOCK_MS = 10_000;

interface SweepOptions {
  readonly client: RedisClient;
  readonly keys: RedisKeys;
  readonly records: RedisRecords;
  /** Resolves when the positions include the purges that were counted. */
  readonly catchUp: () => Promise<void>;
  /** The current position in the main log, or undefined if a purge may cover the record. */
  readonly clearedUpTo: (response: StoredResponse) => string | undefined;
  readonly onError: (error: unknown) => void;
}

/**
 * Compares the records in Redis with the purges in the background, and stores a checkpoint for each record that none covers.
 * Such a record survives when `PurgeList` retires those purges by widening them. Records are not changed, so a sweep cannot
 * race with a writer, and a lost checkpoint costs only a fetch.
 */
export class RecordSweep {
  readonly #options: SweepOptions;
  readonly #patterns = new Map<string, number>();
  /** The namespaces and policies that have purged since the last sweep began. */
  readonly #scopes = new Map<string, Purge>();
  #purges = 0;
  #isDue = false;
  #isRunning = false;

  constructor(options: SweepOptions) {
    this.#options = options;
  }

  count(purge: Purge): void {
    if (logOf(purge) !== MAIN_LOG || this.#purges >= MIN_PURGES) return;
    this.#scopes.set(JSON.stringify([purge.namespace, purge.scope]), widened(purge));
    if (++this.#purges >= MIN_PURGES) this.#isDue = true;
    if (purge.pattern !== undefined) {
      const name = [ownerOf(purge), ...indexKeyOf(purge)].join(' ');
      const alike = (this.#patterns.get(name) ?? 0) + 1;
      this.#patterns.set(name, alike);
      if (alike >= MIN_ALIKE_PATTERNS) this.#isDue = true;
    }
    if (this.#isDue && !this.#isRunning) void this.#run();
  }

  /** Returns the response with the position of its checkpoint, if it has one. */
  async advance(response: StoredResponse): Promise<StoredResponse> {
    const { positions } = response;
    if (positions?.[MAIN_LOG] === undefined) return response;
    const position = await this.#options.client.get(this.#keyOf(response));
    return position === null ? response : { ...response, positions: positions.with(MAIN_LOG, position) };
  }

  async #run(): Promise<void> {
    this.#isRunning = true;
    while (this.#isDue) {
      const scopes = [...this.#scopes.values()];
      this.#isDue = false;
      this.#purges = 0;
      this.#patterns.clear();
      this.#scopes.clear();
      await this.#sweep(scopes).catch(this.#options.onError);
    }
    this.#isRunning = false;
  }

  /** Sends one command at a time, so that lookups do not queue behind it. */
  async #sweep(scopes: readonly Purge[]): Promise<void> {
    const { client, keys, records, catchUp } = this.#options;
    if ((await client.set(keys.sweep, 'running', 'PX', LOCK_MS, 'NX')) === null) return;
    await catchUp();
    for await (const page of records.scan()) {
      await client.pexpire(keys.sweep, LOCK_MS);
      for (const key of page) await this.#check(key, scopes);
    }
    await client.del(keys.sweep);
  }

  async #check(key: string, scopes: readonly Purge[]): Promise<void> {
    const { client, records, clearedUpTo } = this.#options;
    for (const response of await records.describe(key)) {
      if (!response?.positions || !scopes.some((scope) => matches(response, scope))) continue;
      const position = clearedUpTo(await this.advance(response));
      if (position === undefined) continue;
      const ttlMs = await client.pttl(key);
      if (ttlMs > 0) await client.set(this.#keyOf(response), position, 'PX', ttlMs);
    }
  }

  /** Includes everything that decides whether a purge changes the record. */
  #keyOf({ uri, tags, namespace, positions, arrivedAtMs, terms }: StoredResponse): string {
    return this.#options.keys.checkpoint(
      JSON.stringify([uri, tags, namespace, positions, arrivedAtMs, terms]),
    );
  }
}
