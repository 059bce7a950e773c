import type { EvictionLists, Fifo } from '../eviction-order.js';
import { MAIN_QUEUE, SlotQueue, SMALL_QUEUE } from './slot-queue.js';
import { EVICTIONS, EXTRA_UNITS, OBJECTS, type StoreMemory } from './store-memory.js';

/**
 * An evicted key counts as recent for this many evictions for each stored object. With a longer memory nearly every key of a
 * long tail qualifies, and pushes out more popular ones.
 */
const GHOST_SHARE = 0.5;

/** The state of the eviction order in shared memory. Sizes are in units. The caller must hold the lock. */
export class SlotLists implements EvictionLists<number> {
  readonly small: SlotQueue;
  readonly main: SlotQueue;
  readonly #memory: StoreMemory;

  constructor(memory: StoreMemory) {
    this.#memory = memory;
    this.small = new SlotQueue(memory, SMALL_QUEUE);
    this.main = new SlotQueue(memory, MAIN_QUEUE);
  }

  get extraSize(): number {
    return this.#memory.header.get(EXTRA_UNITS);
  }

  set extraSize(units: number) {
    this.#memory.header.set(EXTRA_UNITS, units);
  }

  usesOf(slot: number): number {
    return this.#memory.uses.get(slot);
  }

  setUses(slot: number, uses: number): void {
    this.#memory.uses.set(slot, uses);
  }

  sizeOf(slot: number): number {
    return this.small.sizeOf(slot);
  }

  ghostOf(slot: number): Fifo<number> | undefined {
    const { ghosts, ghostTimes, keyHash, header, buckets } = this.#memory;
    const bucket = keyHash.get(slot) & (buckets - 1);
    if (ghosts.get(bucket) !== keyHash.get(slot)) return undefined;
    const time = ghostTimes.get(bucket);
    const age = ((header.get(EVICTIONS) << 1) - (time & ~1)) >>> 1;
    if (age > header.get(OBJECTS) * GHOST_SHARE) return undefined;
    return (time & 1) === 1 ? this.main : this.small;
  }

  addGhost(slot: number, from: Fifo<number>): void {
    const { ghosts, ghostTimes, keyHash, header, buckets } = this.#memory;
    const bucket = keyHash.get(slot) & (buckets - 1);
    ghosts.set(bucket, keyHash.get(slot));
    ghostTimes.set(bucket, (header.get(EVICTIONS) << 1) | Number(from === this.main));
  }
}
