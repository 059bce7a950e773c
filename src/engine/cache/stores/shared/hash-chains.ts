import type { Cells } from '../cells.js';

/** Indexes slots by hash. The slots of a bucket form a chain, newest first. */
export class HashChains {
  readonly #heads: Cells;
  readonly #next: Cells;
  readonly #hashes: Cells;

  /** The number of cells in `heads` must be a power of two. */
  constructor(heads: Cells, next: Cells, hashes: Cells) {
    this.#heads = heads;
    this.#next = next;
    this.#hashes = hashes;
  }

  bucketOf(hash: number): number {
    return hash & (this.#heads.length - 1);
  }

  /** Returns every slot in the bucket of a hash. The caller must filter for the hash itself. */
  inBucket(hash: number): number[] {
    const slots: number[] = [];
    for (let slot = this.#heads.get(this.bucketOf(hash)); slot > 0; slot = this.#next.get(slot))
      slots.push(slot);
    return slots;
  }

  add(slot: number): void {
    const bucket = this.bucketOf(this.#hashes.get(slot));
    this.#next.set(slot, this.#heads.get(bucket));
    this.#heads.store(bucket, slot);
  }

  remove(slot: number): void {
    const bucket = this.bucketOf(this.#hashes.get(slot));
    const next = this.#next.get(slot);
    let before = this.#heads.get(bucket);
    if (before === slot) {
      this.#heads.store(bucket, next);
      return;
    }
    while (before > 0 && this.#next.get(before) !== slot) before = this.#next.get(before);
    if (before > 0) this.#next.set(before, next);
  }

  clear(): void {
    this.#heads.fill(0);
  }
}
