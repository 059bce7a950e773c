import {
  ACTIVE,
  CURRENT,
  ELSEWHERE,
  ENTRY,
  EPOCH,
  HEADER,
  KEY_A,
  KEY_B,
  PREVIOUS,
  SEED_A,
  SEED_B,
  PUBLISHED,
  TOUCHED,
  WAYS,
  WINDOW,
} from './count-memory.js';

/**
 * Counts by key in memory that all workers share: the requests of this window and the previous one, and the
 * active requests. When room is scarce, the key with the fewest requests is evicted. Two threads that take
 * the same slot at the same moment may miscount by one, but never by more.
 */
export class CountTable {
  readonly #cells: Int32Array;
  readonly #mask: number;
  #a = 0;
  #b = 0;

  constructor(memory: SharedArrayBuffer) {
    this.#cells = new Int32Array(memory);
    this.#mask = (this.#cells.length - HEADER) / (WAYS * ENTRY) - 1;
    this.startKey();
  }

  /** To look up a key, call `startKey`, then `addToKey` for each of its strings, then `find`. */
  startKey(): void {
    this.#a = this.#cells[SEED_A] ?? 0;
    this.#b = this.#cells[SEED_B] ?? 0;
  }

  addToKey(text: string): void {
    let a = this.#a ^ text.length;
    let b = this.#b;
    for (let at = 0; at < text.length; at++) {
      const code = text.charCodeAt(at);
      a = Math.imul(a ^ code, 0x9e3779b1);
      b = Math.imul(b ^ code, 0x5f356495);
      a ^= a >>> 15;
      b ^= b >>> 13;
    }
    this.#a = Math.imul(a ^ (b >>> 16), 0x85ebca6b);
    this.#b = Math.imul(b ^ (a >>> 13), 0xc2b2ae35);
  }

  /** The entry of the key in this window, or -1 if every slot belongs to a key with active requests. */
  find(window: number): number {
    const cells = this.#cells;
    const a = this.#a | 1; // 0 is an empty entry
    const b = this.#b;
    const first = HEADER + ((b >>> 8) & this.#mask) * WAYS * ENTRY;
    for (let at = first; at < first + WAYS * ENTRY; at += ENTRY) {
      if (cells[at + KEY_A] !== a || cells[at + KEY_B] !== b) continue;
      if (cells[at + WINDOW] !== window) this.#enterWindow(at, window);
      return at;
    }
    return this.#claim(first, window);
  }

  /** Counts one more request, and returns {@link count} including it. */
  take(at: number, share: number): number {
    if (this.#cells[TOUCHED] === 0) this.#cells[TOUCHED] = 1;
    const before = this.count(at, share) - (this.#cells[at + CURRENT] ?? 0);
    return before + Atomics.add(this.#cells, at + CURRENT, 1) + 1;
  }

  giveBack(at: number): void {
    Atomics.sub(this.#cells, at + CURRENT, 1);
  }

  /**
   * The requests in the sliding window that ends now. `share` is the part of it that overlaps this window.
   */
  count(at: number, share: number): number {
    const cells = this.#cells;
    return (
      (cells[at + CURRENT] ?? 0) + (cells[at + ELSEWHERE] ?? 0) + (cells[at + PREVIOUS] ?? 0) * (1 - share)
    );
  }

  previous(at: number): number {
    return this.#cells[at + PREVIOUS] ?? 0;
  }

  /** Returns the number of active requests, including this one. */
  enter(at: number): number {
    return Atomics.add(this.#cells, at + ACTIVE, 1) + 1;
  }

  /** @param epoch the epoch at the time of `enter` */
  leave(at: number, epoch: number): void {
    if (epoch === this.epoch) Atomics.sub(this.#cells, at + ACTIVE, 1);
  }

  get epoch(): number {
    return Atomics.load(this.#cells, EPOCH);
  }

  #enterWindow(at: number, window: number): void {
    const cells = this.#cells;
    const before = Atomics.load(cells, at + WINDOW);
    if (before === window || Atomics.compareExchange(cells, at + WINDOW, before, window) !== before) return;
    const counted = Atomics.exchange(cells, at + CURRENT, 0) + Atomics.exchange(cells, at + ELSEWHERE, 0);
    Atomics.store(cells, at + PREVIOUS, before === window - 1 ? counted : 0);
    Atomics.store(cells, at + PUBLISHED, 0);
  }

  #claim(first: number, window: number): number {
    const cells = this.#cells;
    let chosen = -1;
    let fewest = Infinity;
    for (let at = first; at < first + WAYS * ENTRY; at += ENTRY) {
      if ((cells[at + ACTIVE] ?? 0) > 0) continue;
      const age = window - (cells[at + WINDOW] ?? 0);
      const requests = age > 1 || cells[at + KEY_A] === 0 ? -1 : this.count(at, age);
      if (requests < fewest) {
        chosen = at;
        fewest = requests;
      }
    }
    if (chosen < 0) return -1;
    for (const cell of [CURRENT, PREVIOUS, ELSEWHERE, PUBLISHED]) Atomics.store(cells, chosen + cell, 0);
    Atomics.store(cells, chosen + WINDOW, window);
    Atomics.store(cells, chosen + KEY_B, this.#b);
    Atomics.store(cells, chosen + KEY_A, this.#a | 1);
    return chosen;
  }
}
