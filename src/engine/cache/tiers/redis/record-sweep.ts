import type { StoredResponse } from '../../stored-response.js';
import { matches, ownerOf, type Purge, widened } from '../../stores/purge.js';
import { logOf, MAIN_LOG } from '../log-position.js';
import { indexKeyOf, nameOf } from '../purge-list.js';
import type { RedisClient } from './create-client.js';
import type { RedisKeys } from './redis-keys.js';
import type { RedisRecords } from './redis-records.js';

/** A sweep reads every record, so it waits for this many purges. It begins well before a limit of `PurgeList`. */
const MIN_PURGES = 10_000;
const MIN_ALIKE_PATTERNS = 200;
/** The lock only saves work. It expires if its holder makes no progress for this long. */
const LOCK_MS = 10_000;
const RETRY_MS = 60_000;

interface SweepOptions {
  readonly client: RedisClient;
  readonly keys: RedisKeys;
  readonly records: RedisRecords;
  /** Resolves when the positions include the purges that were counted. */
  readonly catchUp: () => Promise<void>;
  /** The current position in the main log, or undefined while purges may be unknown. */
  readonly position: () => string | undefined;
  readonly mayBePurged: (response: StoredResponse) => boolean;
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
  /** The latest purges that no sweep is known to have handled, by name, oldest first. */
  readonly #pending = new Map<string, Purge>();
  #retryAtMs = 0;
  #isDue = false;
  #isRunning = false;

  constructor(options: SweepOptions) {
    this.#options = options;
  }

  count(purge: Purge): void {
    const isNeverRetired = purge.by === 'everything' && purge.pattern === undefined;
    if (logOf(purge) !== MAIN_LOG || isNeverRetired) return;
    this.#add(purge);
    this.runIfDue();
  }

  /** A sweep stays due until a replica has finished it. */
  runIfDue(): void {
    if (!this.#isDue || this.#isRunning || performance.now() < this.#retryAtMs) return;
    if (this.#options.position() !== undefined) void this.#run();
  }

  /** Returns the response with the position of its checkpoint, if it has one. */
  async advance(response: StoredResponse): Promise<StoredResponse> {
    const { positions } = response;
    if (positions?.[MAIN_LOG] === undefined) return response;
    const position = await this.#options.client.get(this.#keyOf(response));
    return position === null ? response : { ...response, positions: positions.with(MAIN_LOG, position) };
  }

  #add(purge: Purge): void {
    const pending = this.#pending;
    const name = nameOf(purge);
    const replaced =
      pending.get(name) ?? (pending.size < MIN_PURGES ? undefined : pending.values().next().value);
    if (replaced && !isAfter(purge, replaced.position)) return;
    if (replaced) pending.delete(nameOf(replaced));
    pending.set(name, purge);
    if (pending.size >= MIN_PURGES) this.#isDue = true;
    if (replaced || purge.pattern === undefined) return;
    const group = [ownerOf(purge), ...indexKeyOf(purge)].join(' ');
    const alike = (this.#patterns.get(group) ?? 0) + 1;
    this.#patterns.set(group, alike);
    if (alike >= MIN_ALIKE_PATTERNS) this.#isDue = true;
  }

  #forgetUpTo(position: string): void {
    const later = [...this.#pending.values()].filter((purge) => isAfter(purge, position));
    this.#isDue = false;
    this.#pending.clear();
    this.#patterns.clear();
    for (const purge of later) this.#add(purge);
  }

  async #run(): Promise<void> {
    const { client, keys, onError } = this.#options;
    this.#isRunning = true;
    try {
      if ((await client.set(keys.sweep, 'running', 'PX', LOCK_MS, 'NX')) === null) return;
      this.#forgetUpTo((await client.get(keys.swept)) ?? '');
      if (this.#isDue) await this.#sweep();
      await client.del(keys.sweep);
    } catch (error) {
      this.#retryAtMs = performance.now() + RETRY_MS;
      onError(error);
    } finally {
      this.#isRunning = false;
    }
  }

  /** Sends one command at a time, so that lookups do not queue behind it. */
  async #sweep(): Promise<void> {
    const { client, keys, records, catchUp, position } = this.#options;
    await catchUp();
    const start = position();
    if (start === undefined) return;
    const byScope = new Map<string, Purge>();
    for (const purge of this.#pending.values())
      byScope.set(JSON.stringify([purge.namespace, purge.scope]), purge);
    const scopes = [...byScope.values()].map(widened);
    for await (const page of records.scan()) {
      await client.pexpire(keys.sweep, LOCK_MS);
      for (const key of page) await this.#check(key, scopes);
      if (position() === undefined) return;
    }
    await client.set(keys.swept, start);
    this.#forgetUpTo(start);
  }

  async #check(key: string, scopes: readonly Purge[]): Promise<void> {
    const { client, records, mayBePurged } = this.#options;
    for (const response of await records.describe(key)) {
      if (!response?.positions || !scopes.some((scope) => matches(response, scope))) continue;
      if (mayBePurged(await this.advance(response))) continue;
      const position = this.#options.position();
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

function isAfter({ position = '' }: Purge, other = ''): boolean {
  return position > other;
}
