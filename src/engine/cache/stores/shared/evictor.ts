import { evict, type EvictionLists } from '../eviction-order.js';
import type { Region, SlabSpace } from './slab-space.js';
import type { SlotLeases } from './slot-leases.js';
import { EVICTIONS, LIVE, STATE_BITS, type StoreMemory } from './store-memory.js';

/** For a growing body above this share of the slab, neighbours are evicted so that it need not be moved. */
const LARGE_SHARE = 1 / 128;
/** Evicted objects are scattered. After this many evictions, contiguous room is cleared for a large body. */
const MAX_EVICTIONS = 64;
const MAX_LOOKS_BY_UNIT = 4;
/** No room was found. */
export const NONE = -1;

/** The objects that can be evicted. */
export interface Removable {
  remove(slot: number): void;
  /** Frees objects that still had readers when they were removed. Returns whether there were any. */
  reap(): boolean;
}

/** Finds room in the slab, and evicts objects as needed. The caller must hold the lock. */
export class Evictor {
  readonly #memory: StoreMemory;
  readonly #leases: SlotLeases;
  readonly #space: SlabSpace;
  readonly #lists: EvictionLists<number>;
  readonly #objects: Removable;

  constructor(
    memory: StoreMemory,
    leases: SlotLeases,
    { space, lists, objects }: { space: SlabSpace; lists: EvictionLists<number>; objects: Removable },
  ) {
    this.#memory = memory;
    this.#leases = leases;
    this.#space = space;
    this.#lists = lists;
    this.#objects = objects;
  }

  /** Allocates a run to the slot and returns its first unit. Evicts objects in eviction order until there is room. */
  take(units: number, slot: number): number {
    for (let evictions = 0; evictions <= MAX_EVICTIONS; evictions++) {
      const at = this.#space.take(units, slot);
      if (at !== NONE) return at;
      if (!this.#objects.reap() && this.evict() === 0) return NONE;
    }
    // The evicted objects were scattered and left no contiguous room.
    return this.#clear(units) ? this.#space.take(units, slot) : NONE;
  }

  /**
   * Extends a run in place. Neighbours are evicted to extend a large run, because moving it would need its size a
   * second time and evict as much.
   */
  extend(region: Region, more: number): boolean {
    if (this.#space.extend(region, more)) return true;
    if (region.units < this.#memory.units * LARGE_SHARE) return false;
    const end = region.at + region.units;
    const victims = new Set<number>();
    for (let at = end; at - end < more;) {
      if (at >= this.#memory.units) return false;
      const found = this.#space.lookAt(at);
      at += 'free' in found ? found.free : this.#sizeAt(at, found.slot);
      if ('free' in found) continue;
      if (!this.#isEvictable(found.slot)) return false;
      victims.add(found.slot);
    }
    this.#evictAll(victims);
    return this.#space.extend(region, more);
  }

  /** Returns the evicted slot, or 0 if none is left. */
  evict(): number {
    const victim = evict(this.#lists) ?? 0;
    if (victim > 0) {
      this.#objects.remove(victim);
      this.#memory.header.add(EVICTIONS, 1);
    }
    return victim;
  }

  /** Evicts the objects that follow the largest free run, until that run has the required size. */
  #clear(units: number): boolean {
    let start = this.#space.largest();
    let at = start;
    const victims = new Set<number>();
    for (let looks = 0; at - start < units && looks < MAX_LOOKS_BY_UNIT * units; looks++) {
      const found = this.#space.lookAt(at);
      at += 'free' in found ? found.free : this.#sizeAt(at, found.slot);
      const isBlocked = 'slot' in found && !this.#isEvictable(found.slot);
      if (isBlocked || (at >= this.#memory.units && at - start < units)) {
        start = at %= this.#memory.units;
        victims.clear();
      } else if ('slot' in found) victims.add(found.slot);
    }
    if (at - start < units) return false;
    this.#evictAll(victims);
    return true;
  }

  #sizeAt(at: number, slot: number): number {
    const { bodyAt, bodyUnits, textUnits } = this.#memory;
    const isBody = bodyUnits.get(slot) > 0 && bodyAt.get(slot) === at;
    return isBody ? bodyUnits.get(slot) : textUnits.get(slot);
  }

  /** An object that is being written or read has to stay. */
  #isEvictable(slot: number): boolean {
    return (this.#memory.stamp.get(slot) & STATE_BITS) === LIVE && !this.#leases.isLeased(slot);
  }

  /** Only after a walk over the slab, because freeing merges runs and rewrites the tags that the walk reads. */
  #evictAll(slots: ReadonlySet<number>): void {
    for (const slot of slots) this.#objects.remove(slot);
    this.#memory.header.add(EVICTIONS, slots.size);
  }
}
