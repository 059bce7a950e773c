import type { StoredResponse } from '../stored-response.js';
import { matches, type Purge } from '../stores/purge.js';
import { END_OF_LOGS } from './log-position.js';
import { PurgeList } from './purge-list.js';

/**
 * What a tier's thread knows about purges. Memory orders purges and fetches exactly, so an object that is still in memory
 * after a purge has run there is newer than that purge. Its record can therefore be given the current positions of the logs.
 */
export class TierPurges {
  readonly #now: () => number;
  #recorded = new PurgeList();
  /** Ordered purges of this process that have no position yet. They cover every matching record. */
  #unrecorded: PurgeList | undefined;
  /** The purges that memory is still carrying out. */
  readonly #scans = new Map<Promise<unknown>, Purge>();

  constructor(now: () => number) {
    this.#now = now;
  }

  /** Adds a purge that the backing holds. */
  add(purge: Purge): void {
    this.#recorded.add(purge);
  }

  /** Forgets the purges that the backing has held so far. */
  reset(): void {
    this.#recorded = new PurgeList();
  }

  /** Adds a purge that this process is about to give to the backing. */
  begin(purge: Purge): void {
    if (purge.isOrdered) (this.#unrecorded ??= new PurgeList()).add(purge);
    else this.add(purge);
  }

  /** See `BackingEvents.recorded`. */
  end(purge: Purge, isLast: boolean): void {
    if (isLast) this.#unrecorded = undefined;
    else this.#unrecorded?.delete(purge);
  }

  trackScan(purge: Purge, scan: Promise<unknown>): void {
    const ended: Promise<unknown> = Promise.allSettled([scan]).then(() => this.#scans.delete(ended));
    this.#scans.set(ended, purge);
  }

  /** The scans that may yet remove the response from memory. */
  scansOf(response: StoredResponse): readonly Promise<unknown>[] {
    return [...this.#scans].filter(([, purge]) => matches(response, purge)).map(([ended]) => ended);
  }

  /** Returns undefined if a record is purged, or a stale copy after a soft purge. */
  applyToRecord(response: StoredResponse): StoredResponse | undefined {
    return this.#unrecorded?.selects(response) ? undefined : this.#recorded.apply(response, this.#now());
  }

  /** Whether a record with these positions would count as older than a purge that is already known. */
  wouldCover(response: StoredResponse, positions: readonly string[]): boolean {
    return this.covers({ ...response, positions });
  }

  covers(record: StoredResponse): boolean {
    return this.applyToRecord(record) !== record;
  }

  /** Describes the record of an object in memory. Returns undefined if the object may be purged. */
  recordOf(response: StoredResponse, positions: readonly string[]): StoredResponse | undefined {
    if (this.scansOf(response).length > 0) return undefined;
    const left = this.#recorded.apply({ ...response, positions: END_OF_LOGS }, this.#now());
    return left && { ...left, positions };
  }
}
