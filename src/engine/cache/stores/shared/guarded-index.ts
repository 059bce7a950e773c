import type { Region } from './slab-space.js';
import { SlotLeases } from './slot-leases.js';
import { StoreIndex } from './store-index.js';
import { StoreLock } from './store-lock.js';
import {
  FREE,
  FREE_SLOT,
  GONE,
  LIVE,
  OBJECTS,
  PENDING,
  PENDING_UNITS,
  type StoreMemory,
  UNUSED_SLOT,
} from './store-memory.js';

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

/** Rebuilds all lists of a store from its slots, after a thread died while changing them. */
function rebuild(memory: StoreMemory, index: StoreIndex, leases: SlotLeases): void {
  const { header, versions } = memory;
  for (const cell of [FREE_SLOT, OBJECTS, PENDING_UNITS]) header.set(cell, 0);
  for (const list of [index.keys, index.uris, index.tags, index.lists.small, index.lists.main, index.gone])
    list.clear();
  for (let bucket = 0; bucket < versions.length; bucket++) versions.store(bucket, versions.get(bucket) + 1);
  const kept = keptSlots(memory, index, leases);
  index.space.reset(kept.flatMap((slot) => regionsOf(memory, slot)));
  for (const slot of kept) {
    const state = index.stateOf(slot);
    if (state === GONE) index.gone.push(slot);
    else if (state === PENDING) header.add(PENDING_UNITS, memory.bodyUnits.get(slot));
    else {
      index.link(slot);
      header.add(OBJECTS, 1);
    }
  }
}

/** Returns the slots to keep, and frees the others. */
function keptSlots(memory: StoreMemory, index: StoreIndex, leases: SlotLeases): readonly number[] {
  const { header, bodyUnits, textUnits } = memory;
  const kept: number[] = [];
  for (let slot = 1; slot < header.get(UNUSED_SLOT); slot++) {
    // Only a live slot has a complete description.
    if (index.stateOf(slot) !== LIVE) textUnits.set(slot, 0);
    if (index.stateOf(slot) === GONE && !leases.isLeased(slot)) index.setState(slot, FREE);
    if (index.stateOf(slot) === FREE) {
      bodyUnits.set(slot, 0);
      index.giveSlot(slot);
    } else kept.push(slot);
  }
  return kept;
}

function regionsOf(memory: StoreMemory, slot: number): Region[] {
  const regions = [
    { slot, at: memory.bodyAt.get(slot), units: memory.bodyUnits.get(slot) },
    { slot, at: memory.textAt.get(slot), units: memory.textUnits.get(slot) },
  ];
  return regions.filter(({ units }) => units > 0);
}
