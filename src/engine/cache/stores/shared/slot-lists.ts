import type { EvictionLists, Fifo, Ghost } from '../eviction-order.js';
import { MAIN_QUEUE, SlotQueue, SMALL_QUEUE } from './slot-queue.js';
import { CLOCK, EXTRA_UNITS, OBJECTS, type StoreMemory } from './store-memory.js';

/** The time of a ghost shares its cell with a queue number, so all times are compared without that many upper bits. */
const QUEUE_BITS = 2;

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

  get count(): number {
    return this.#memory.header.get(OBJECTS);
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

  idleTimeOf(slot: number): number {
    return this.#timeSince(this.#memory.usedAt.get(slot));
  }

  ghostOf(slot: number): Ghost<number> | undefined {
    const { ghosts, ghostTimes, keyHash, buckets } = this.#memory;
    const bucket = keyHash.get(slot) & (buckets - 1);
    if (ghosts.get(bucket) !== keyHash.get(slot)) return undefined;
    const cell = ghostTimes.get(bucket);
    const from = cell & MAIN_QUEUE ? this.main : cell & SMALL_QUEUE ? this.small : undefined;
    return { from, idleTime: this.#timeSince(cell >>> QUEUE_BITS) };
  }

  addGhost(slot: number, from?: Fifo<number>): void {
    const { ghosts, ghostTimes, keyHash, usedAt, buckets } = this.#memory;
    const bucket = keyHash.get(slot) & (buckets - 1);
    const queue = from === this.main ? MAIN_QUEUE : from ? SMALL_QUEUE : 0;
    ghosts.set(bucket, keyHash.get(slot));
    ghostTimes.set(bucket, (usedAt.get(slot) << QUEUE_BITS) | queue);
  }

  #timeSince(time: number): number {
    return ((this.#memory.header.get(CLOCK) - time) << QUEUE_BITS) >>> QUEUE_BITS;
  }
}
