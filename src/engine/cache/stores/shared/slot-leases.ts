import type { StoreMemory } from './store-memory.js';

const BITS = 32;

/**
 * Tracks which threads read the body of each slot. Each thread has its own bit, so the leases of a dead
 * thread can be cleared.
 */
export class SlotLeases {
  readonly #memory: StoreMemory;
  readonly #cell: number;
  readonly #bit: number;

  constructor(memory: StoreMemory, thread: number) {
    this.#memory = memory;
    this.#cell = Math.floor(thread / BITS);
    this.#bit = 1 << (thread % BITS);
  }

  take(slot: number): void {
    const { leases, leaseCells } = this.#memory;
    leases.setBits(slot * leaseCells + this.#cell, this.#bit);
  }

  give(slot: number): void {
    const { leases, leaseCells } = this.#memory;
    leases.clearBits(slot * leaseCells + this.#cell, this.#bit);
  }

  /** Whether any thread holds a lease on the slot. */
  isLeased(slot: number): boolean {
    const { leases, leaseCells } = this.#memory;
    for (let i = 0; i < leaseCells; i++) if (leases.load(slot * leaseCells + i) !== 0) return true;
    return false;
  }
}
