import { rebuild } from './rebuild.js';
import { SlotLeases } from './slot-leases.js';
import { StoreIndex } from './store-index.js';
import { StoreLock } from './store-lock.js';
import { GONE, PENDING, type StoreMemory, UNUSED_SLOT } from './store-memory.js';

/** One thread's access to the index of a store. Access is exclusive, and the index is repaired after any failure. */
export class GuardedIndex {
  readonly leases: SlotLeases;
  readonly #memory: StoreMemory;
  readonly #index: StoreIndex;
  readonly #lock: StoreLock;

  /** Threads are counted from 0. */
  constructor(memory: StoreMemory, thread: number) {
    this.#memory = memory;
    this.leases = new SlotLeases(memory, thread);
    this.#index = new StoreIndex(memory, this.leases);
    this.#lock = new StoreLock(memory.shared, thread);
  }

  change<T>(work: (index: StoreIndex) => T): T {
    this.#lock.take();
    return this.#run(work);
  }

  /**
   * Releases the lock, pending writes and leases of a thread that has exited. Returns false if another thread, which
   * may also be dead, holds the lock. The caller must then retry later.
   */
  forget(thread: number): boolean {
    if (!this.#lock.inherit(thread) && !this.#lock.tryTake()) return false;
    this.#run((index) => {
      const leases = new SlotLeases(this.#memory, thread);
      const { header, queue } = this.#memory;
      for (let slot = 1; slot < header.get(UNUSED_SLOT); slot++) {
        leases.give(slot);
        if (index.stateOf(slot) === PENDING && queue.get(slot) === thread + 1) index.setState(slot, GONE);
      }
      rebuild(this.#memory, index, this.leases);
    });
    return true;
  }

  #run<T>(work: (index: StoreIndex) => T): T {
    try {
      return work(this.#index);
    } catch (error) {
      rebuild(this.#memory, this.#index, this.leases);
      throw error;
    } finally {
      this.#lock.give();
    }
  }
}
