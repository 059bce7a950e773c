import type { StoreMemory } from './store-memory.js';

/** The number of 32-bit cells in a node. */
export const NODE_CELLS = 4;
const HASH = 0;
const NEXT = 1;
const BEFORE = 2;
const SLOT = 3;

/**
 * Indexes slots by the tags of their objects. The nodes of a bucket form a chain, newest first. An object may
 * have any number of tags, so its nodes are stored before its description: the first holds their count, and
 * each of the others the hash of a tag.
 */
export class TagChains {
  readonly #memory: StoreMemory;

  constructor(memory: StoreMemory) {
    this.#memory = memory;
  }

  /** The slot's description must already be written. */
  add(slot: number): void {
    const { words, tagHeads } = this.#memory;
    for (const node of this.#nodesOf(slot)) {
      const bucket = this.#bucketOf(words.get(node * NODE_CELLS + HASH));
      const next = tagHeads.get(bucket);
      words.set(node * NODE_CELLS + NEXT, next);
      words.set(node * NODE_CELLS + BEFORE, 0);
      words.set(node * NODE_CELLS + SLOT, slot);
      if (next > 0) words.set(next * NODE_CELLS + BEFORE, node);
      tagHeads.set(bucket, node);
    }
  }

  /** Must be called before the slot's description is moved or freed. */
  remove(slot: number): void {
    const { words, tagHeads } = this.#memory;
    for (const node of this.#nodesOf(slot)) {
      const next = words.get(node * NODE_CELLS + NEXT);
      const before = words.get(node * NODE_CELLS + BEFORE);
      if (before > 0) words.set(before * NODE_CELLS + NEXT, next);
      else tagHeads.set(this.#bucketOf(words.get(node * NODE_CELLS + HASH)), next);
      if (next > 0) words.set(next * NODE_CELLS + BEFORE, before);
    }
  }

  /**
   * Returns the slots that have a tag with this hash, or undefined if that requires checking more than `most` nodes.
   */
  find(hash: number, most: number): readonly number[] | undefined {
    const { words, tagHeads } = this.#memory;
    const slots: number[] = [];
    let node = tagHeads.get(this.#bucketOf(hash));
    for (let looks = 0; node > 0; looks++) {
      if (looks === most) return undefined;
      if (words.get(node * NODE_CELLS + HASH) === hash) slots.push(words.get(node * NODE_CELLS + SLOT));
      node = words.get(node * NODE_CELLS + NEXT);
    }
    return slots;
  }

  clear(): void {
    this.#memory.tagHeads.fill(0);
  }

  #bucketOf(hash: number): number {
    return hash & (this.#memory.buckets - 1);
  }

  #nodesOf(slot: number): number[] {
    const first = this.#memory.textNodeOf(slot);
    const count = this.#memory.words.get(first * NODE_CELLS);
    const nodes: number[] = [];
    for (let i = 1; i <= count; i++) nodes.push(first + i);
    return nodes;
  }
}
