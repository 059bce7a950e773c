import {
  CURRENT,
  ELSEWHERE,
  ENTRY,
  HEADER,
  KEY_A,
  KEY_B,
  PREVIOUS,
  SEED_A,
  SEED_B,
  PUBLISHED,
  TOUCHED,
  WINDOW,
} from './count-memory.js';

/** The requests of one key in one window that have not been published to other replicas. */
export interface UnpublishedCount {
  readonly at: number;
  readonly key: string;
  readonly window: number;
  readonly requests: number;
}

/** Tracks which of a table's counts were published to other replicas, and merges in their counts. */
export class PublishedCounts {
  readonly #cells: Int32Array;
  /** The position at which the next scan continues, so that every entry is reached. */
  #next = 0;

  constructor(memory: SharedArrayBuffer) {
    this.#cells = new Int32Array(memory);
  }

  /**
   * The hash seeds that map keys to entries. Tables that exchange counts need the same seeds. Changing them
   * resets the counts.
   */
  get seeds(): readonly [number, number] {
    return [this.#cells[SEED_A] ?? 0, this.#cells[SEED_B] ?? 0];
  }

  set seeds([a, b]: readonly [number, number]) {
    this.#cells[SEED_A] = a;
    this.#cells[SEED_B] = b;
  }

  /**
   * Takes up to `most` entries with unpublished counts from this window or the previous one. They count as
   * published from now on even if publishing fails, because counting them twice would deny legitimate
   * requests.
   */
  take(window: number, most: number): readonly UnpublishedCount[] {
    const cells = this.#cells;
    if (Atomics.exchange(cells, TOUCHED, 0) === 0) return [];
    const unpublished: UnpublishedCount[] = [];
    const size = cells.length - HEADER;
    for (let seen = 0; seen < size; seen += ENTRY) {
      const at = HEADER + this.#next;
      const requests = (cells[at + CURRENT] ?? 0) - (cells[at + PUBLISHED] ?? 0);
      const own = cells[at + WINDOW] ?? 0;
      if (requests > 0 && window - own <= 1) {
        if (unpublished.length === most) {
          cells[TOUCHED] = 1;
          break;
        }
        Atomics.add(cells, at + PUBLISHED, requests);
        unpublished.push({ at, key: this.#keyAt(at), window: own, requests });
      }
      this.#next = (this.#next + ENTRY) % size;
    }
    return unpublished;
  }

  /**
   * `total` and `previous` are the requests of all replicas in the window of the published count, and in the
   * one before.
   */
  learn({ at, key, window }: UnpublishedCount, total: number, previous: number): void {
    const cells = this.#cells;
    // The entry has been taken by another key or window meanwhile.
    if (this.#keyAt(at) !== key || cells[at + WINDOW] !== window) return;
    Atomics.store(cells, at + ELSEWHERE, Math.max(0, total - (cells[at + PUBLISHED] ?? 0)));
    // Requests counted at the very end of a window may be known only to this replica.
    if (previous > (cells[at + PREVIOUS] ?? 0)) Atomics.store(cells, at + PREVIOUS, previous);
  }

  #keyAt(at: number): string {
    return `${String(this.#cells[at + KEY_A])}:${String(this.#cells[at + KEY_B])}`;
  }
}
