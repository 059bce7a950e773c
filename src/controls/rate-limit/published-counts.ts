import type { RateLimit } from './config.js';
import type { CountKey, CountTable } from './count-table.js';
import { OWN, PUBLISHED, type WindowCount } from './counter.js';

/**
 * Each published key costs a Redis command, which takes longer than its requests. A key can wait while it has used less
 * than half of its limit, and has less than this share of the limit unpublished.
 */
const DEFERRABLE_SHARE = 1 / 32;
/** How many keys that could wait are published at once. */
const MAX_DEFERRABLE = 64;

/** The requests of one key in one window that have not been published to other replicas. */
export interface UnpublishedCount extends WindowCount {
  readonly key: CountKey;
  readonly window: number;
}

/**
 * Tracks which of a table's counts were published to other replicas, and merges in their counts. It runs on the thread
 * that sweeps the table, so no entry moves during a scan, and it locks the table for one entry at a time.
 */
export class PublishedCounts {
  /** The windows with published counts, and the `performance.now()` of their last exchange. */
  readonly exchangedAt = new Map<number, number>();
  /** The entry at which the next scan continues, so that every entry is reached. */
  #next = 0;

  constructor(
    /** Replaced when the limit moves in its policy. */
    public limit: RateLimit,
    readonly table: CountTable,
  ) {}

  /**
   * Takes up to `most` entries with unpublished counts from this window or the previous one. They count as
   * published from now on even if publishing fails, because counting them twice would deny legitimate
   * requests. Keys that are far from their limit take turns.
   */
  take(window: number, most: number): readonly UnpublishedCount[] {
    const { table } = this;
    if (!table.takeTouched()) return [];
    const { counter, size } = table;
    const unpublishedAt = (at: number): number =>
      window - counter.windowOf(at) > 1 ? 0 : counter.get(at, OWN) - counter.get(at, PUBLISHED);
    const taken: UnpublishedCount[] = [];
    let deferrable = 0;
    let index = this.#next;
    for (let seen = 0; seen < size && taken.length < most; seen++) {
      index = (index + 1) % size;
      const at = table.entry(index);
      if (unpublishedAt(at) <= 0) continue;
      if (this.#canWait(at, unpublishedAt(at))) {
        if (++deferrable > MAX_DEFERRABLE) continue;
        this.#next = index;
      }
      table.withLock(() => {
        const requests = unpublishedAt(at);
        if (requests > 0) {
          counter.add(at, PUBLISHED, requests);
          taken.push({
            key: table.keyAt(at),
            window: counter.windowOf(at),
            requests,
            firstMs: counter.firstMsOf(at),
          });
        }
      });
    }
    if (taken.length === most) this.#next = index;
    if (taken.length === most || deferrable > MAX_DEFERRABLE) table.touch();
    return taken;
  }

  #canWait(at: number, unpublished: number): boolean {
    const { requests } = this.limit;
    return unpublished < requests * DEFERRABLE_SHARE && this.table.counter.recent(at) < requests / 2;
  }

  /** Redis has lost the counts of a window, and has only `received` since. The rest will be published again. */
  restart(window: number, received: readonly UnpublishedCount[]): void {
    const { table } = this;
    const { counter } = table;
    table.withLock(() => {
      for (let index = 0; index < table.size; index++) {
        const at = table.entry(index);
        if (counter.windowOf(at) === window) counter.set(at, PUBLISHED, 0);
      }
      table.touch();
    });
    for (const count of received)
      this.#update(count, (at) => {
        counter.set(at, PUBLISHED, count.requests);
      });
  }

  /** `current` and `previous` are the counts of all replicas in the window of the published count, and in the one before. */
  learn(count: UnpublishedCount, current: WindowCount, previous: WindowCount): void {
    this.#update(count, (at) => {
      this.table.counter.merge(at, current, previous);
    });
  }

  /** The key may have been evicted, or have entered another window. */
  #update({ key, window }: UnpublishedCount, change: (at: number) => void): void {
    const { table } = this;
    table.withLock(() => {
      const at = table.find(key);
      if (at >= 0 && table.counter.windowOf(at) === window) change(at);
    });
  }
}
