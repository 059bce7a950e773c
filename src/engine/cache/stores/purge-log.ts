import { fnv1a } from '../../../shared/util/hash.js';
import type { Cells } from './cells.js';
import type { Purge } from './purge.js';

const MOMENT = 0;
const LAST_OF_ALL = 1;
const ENTRIES_AT = 2;
const SLOTS = 2048;

/**
 * The cells of a slot: the last purged URI, the time of that purge, and the time of the previous purge of
 * another URI.
 */
const URI = 0;
const LAST = 1;
const OTHER = 2;
const CELLS = 3;
export const PURGE_LOG_CELLS = ENTRIES_AT + SLOTS * CELLS;

/**
 * Records when each URI was last purged. A fetch that started earlier may return the purged version, so its
 * response is not stored. If several URIs of one slot were purged meanwhile, all URIs of that slot count as
 * purged. That costs a fetch, never a wrong response.
 */
export class PurgeLog {
  readonly #cells: Cells;

  constructor(cells: Cells) {
    this.#cells = cells;
  }

  get moment(): number {
    return this.#cells.load(MOMENT);
  }

  /** Calls must not run concurrently. */
  record(purge: Purge): void {
    const moment = this.#cells.get(MOMENT) + 1;
    if (purge.by === 'uri') this.#recordUri(fnv1a(purge.value), moment);
    else this.#cells.store(LAST_OF_ALL, moment);
    this.#cells.store(MOMENT, moment);
  }

  /** Must not run concurrently with `note`. */
  hasPurged(uri: string, since: number): boolean {
    const cells = this.#cells;
    if (cells.get(MOMENT) === since) return false;
    const hash = fnv1a(uri);
    const at = positionOf(hash);
    if (cells.get(LAST_OF_ALL) > since || cells.get(at + OTHER) > since) return true;
    return cells.get(at + URI) === (hash | 0) && cells.get(at + LAST) > since;
  }

  #recordUri(hash: number, moment: number): void {
    const cells = this.#cells;
    const at = positionOf(hash);
    if (cells.get(at + URI) !== (hash | 0)) cells.set(at + OTHER, cells.get(at + LAST));
    cells.set(at + URI, hash | 0);
    cells.set(at + LAST, moment);
  }
}

function positionOf(hash: number): number {
  return ENTRIES_AT + (hash % SLOTS) * CELLS;
}
