import type { TailEntry } from '../../shared/ir/tail.js';
import { SAMPLE_ENTRIES, SAMPLE_INTERVAL_MS, type TailBatch } from '../management/api/tail.js';

/** Collects the first requests of each interval, and counts all of them. */
export class TailSample {
  readonly #now: () => number;
  #entries: TailEntry[] = [];
  #matched = 0;
  /** Undefined before the first batch, which tells the reader that the tail is open. */
  #last: { readonly matched: number; readonly atMs: number } | undefined;

  constructor(now: () => number) {
    this.#now = now;
  }

  add(entries: readonly TailEntry[], dropped: number): void {
    this.#matched += entries.length + dropped;
    this.#entries.push(...entries.slice(0, SAMPLE_ENTRIES - this.#entries.length));
  }

  /** Undefined if nothing is due. `show` turns an entry into what the reader gets. */
  take(maxBytes: number, show: (entry: TailEntry) => TailEntry): TailBatch | undefined {
    const [matched, atMs, last] = [this.#matched, this.#now(), this.#last];
    if (last && (last.matched === matched || atMs - last.atMs < SAMPLE_INTERVAL_MS)) return undefined;
    this.#last = { matched, atMs };
    // Base64 adds a third to text that does not compress.
    let room = maxBytes / 2;
    const entries = this.#entries
      .splice(0)
      .map(show)
      .filter((entry) => (room -= Buffer.byteLength(JSON.stringify(entry))) > 0);
    return { entries, matched };
  }
}
