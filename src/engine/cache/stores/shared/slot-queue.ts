import type { Fifo } from '../eviction-order.js';
import { QUEUES, type StoreMemory } from './store-memory.js';

/** The queue numbers that are stored in a slot's `queue` column. */
export const SMALL_QUEUE = 1;
export const MAIN_QUEUE = 2;
/** Removed objects, until their last reader has finished. */
export const GONE_QUEUE = 3;
export type QueueNumber = typeof SMALL_QUEUE | typeof MAIN_QUEUE | typeof GONE_QUEUE;

const OLDEST = 0;
const NEWEST = 1;
const SIZE = 2;
const CELLS = 3;

/** A FIFO queue of slots. */
export class SlotQueue implements Fifo<number> {
  readonly #memory: StoreMemory;
  readonly #number: QueueNumber;
  readonly #at: number;

  constructor(memory: StoreMemory, number: QueueNumber) {
    this.#memory = memory;
    this.#number = number;
    this.#at = QUEUES + (number - 1) * CELLS;
  }

  get oldest(): number | undefined {
    return this.#memory.header.get(this.#at + OLDEST) || undefined;
  }

  /** The total size, in units. */
  get size(): number {
    return this.#memory.header.get(this.#at + SIZE);
  }

  push(slot: number): void {
    const { header, older, newer, queue } = this.#memory;
    const newest = header.get(this.#at + NEWEST);
    queue.set(slot, this.#number);
    older.set(slot, newest);
    newer.set(slot, 0);
    if (newest > 0) newer.set(newest, slot);
    else header.set(this.#at + OLDEST, slot);
    header.set(this.#at + NEWEST, slot);
    header.add(this.#at + SIZE, this.sizeOf(slot));
  }

  remove(slot: number): void {
    const { header, older, newer, queue } = this.#memory;
    const before = older.get(slot);
    const after = newer.get(slot);
    if (before > 0) newer.set(before, after);
    else header.set(this.#at + OLDEST, after);
    if (after > 0) older.set(after, before);
    else header.set(this.#at + NEWEST, before);
    queue.set(slot, 0);
    header.add(this.#at + SIZE, -this.sizeOf(slot));
  }

  after(slot: number): number | undefined {
    return this.#memory.newer.get(slot) || undefined;
  }

  clear(): void {
    for (let i = 0; i < CELLS; i++) this.#memory.header.set(this.#at + i, 0);
  }

  /** The size of a slot does not change while the slot is in a queue. */
  sizeOf(slot: number): number {
    return this.#memory.bodyUnits.get(slot) + this.#memory.textUnits.get(slot);
  }
}
