/**
 * Finds room in the slab. The eviction order alone decides which objects leave. Their space is scattered, so the objects
 * that are in the way of a large body are moved into it. The caller must hold the lock.
 */
import { evict, evictUnused, type EvictionLists } from '../eviction-order.js';
import { LARGE_SHARE } from '../limits.js';
import type { Region, SlabSpace } from './slab-space.js';
import type { SlotLeases } from './slot-leases.js';
import { MAIN_QUEUE } from './slot-queue.js';
import { EVICTIONS, LIVE, STATE_BITS, type StoreMemory, USED_UNITS } from './store-memory.js';

/** Objects are moved only once this share of the slab is free beyond the request, so that they find room elsewhere. */
const SPARE_SHARE = 1 / 32;
/** The best place for a body is sought within this many times its size. */
const SEARCH_FACTOR = 8;
/** The search for any place ends after this many runs for each unit that is needed. */
const MAX_LOOKS_BY_UNIT = 4;
/** How much worse it is to lose an object that was reused than one that was not. */
const REUSED_WEIGHT = 64;
/** After this many attempts to move a reused object out of the way, it is evicted. */
const MAX_ROUNDS = 6;
/** No room was found. */
export const NONE = -1;

/** The objects that can be evicted or moved. */
export interface Removable {
  remove(slot: number): void;
  /** Copies an object into free space, and returns its former runs, which stay allocated. Empty if it cannot move. */
  move(slot: number): readonly Region[];
  /** Frees objects that still had readers when they were removed. Returns whether there were any. */
  reap(): boolean;
}

/** Consecutive runs of the slab. A free run has the slot 0. */
type Stretch = readonly Region[];

type Request = Pick<Region, 'units' | 'slot'>;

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

  /** Allocates a run to the slot and returns its first unit. */
  take(units: number, slot: number): number {
    let at = this.#space.take(units, slot);
    if (at !== NONE) return at;
    const fits = (): boolean => (at = this.#space.take(units, slot)) !== NONE;
    this.#makeRoom({ units, slot }, fits, () => this.#bestStretch(units));
    return at;
  }

  /** Extends a run in place. The neighbours of a large one make room, because copying it would need its size a second time. */
  extend(region: Region, more: number): boolean {
    const fits = (): boolean => this.#space.extend(region, more);
    if (fits()) return true;
    const following = (): Stretch | undefined => this.#stretchAt(region.at + region.units, more);
    if (region.units < this.#memory.units * LARGE_SHARE || !following()) return false;
    return this.#makeRoom({ units: more, slot: region.slot }, fits, following);
  }

  /** Returns the evicted slot, or 0 if none is left. */
  evict(): number {
    const victim = evict(this.#lists) ?? 0;
    if (victim > 0) this.#remove(victim);
    return victim;
  }

  /** Evicts until enough is free in total, and then clears a stretch. Returns whether `fits` has succeeded. */
  #makeRoom(request: Request, fits: () => boolean, choose: () => Stretch | undefined): boolean {
    const { units: all } = this.#memory;
    while (this.#objects.reap() || (this.#free < request.units + all * SPARE_SHARE && this.evict() > 0))
      if (fits()) return true;
    for (let round = 1; round <= MAX_ROUNDS; round++) {
      const stretch = choose();
      if (!stretch) return false;
      const left = this.#vacate(stretch, request);
      // The free runs were too small for these. Objects that were not reused go first, wherever they are.
      const missing = left.reduce((sum, slot) => sum + this.#lists.sizeOf(slot), 0);
      if (round === MAX_ROUNDS || !this.#evictUnused(round * missing))
        for (const slot of left) this.#remove(slot);
      if (fits()) return true;
    }
    return false;
  }

  get #free(): number {
    return this.#memory.units - this.#memory.header.get(USED_UNITS);
  }

  /** Evicts about this many units from the small queue. Returns whether it has evicted anything. */
  #evictUnused(units: number): boolean {
    let evicted = 0;
    while (evicted < units) {
      const victim = evictUnused(this.#lists);
      if (victim === undefined) break;
      evicted += this.#lists.sizeOf(victim);
      this.#remove(victim);
    }
    return evicted > 0;
  }

  /** The stretch near the largest free run whose objects are easiest to move. Undefined if all have one that must stay. */
  #bestStretch(units: number): Stretch | undefined {
    const runs: Region[] = [];
    let best: readonly [cost: number, from: number, to: number] | undefined;
    let at = this.#space.largest();
    let covered = 0;
    let first = 0;
    let size = 0;
    let cost = 0;
    const goesOn = (): boolean =>
      runs.length < MAX_LOOKS_BY_UNIT * units &&
      covered < Math.min(best ? SEARCH_FACTOR * units : Infinity, this.#memory.units + units);
    while (goesOn()) {
      const run = this.#runAt(at);
      runs.push(run);
      size += run.units;
      covered += run.units;
      cost += this.#costOf(run);
      while (size >= units && cost < Infinity) {
        if (!best || cost < best[0]) best = [cost, first, runs.length];
        const dropped = runs[first++] ?? run;
        size -= dropped.units;
        cost -= this.#weightOf(dropped);
      }
      at = (at + run.units) % this.#memory.units;
      if (at === 0 || cost === Infinity) [first, size, cost] = [runs.length, 0, 0];
    }
    return best && runs.slice(best[1], best[2]);
  }

  #costOf(run: Region): number {
    return run.slot === 0 || this.#isMovable(run.slot) ? this.#weightOf(run) : Infinity;
  }

  /** Large objects are the ones that find no free run, so the weight grows faster than the size. */
  #weightOf({ slot, units }: Region): number {
    if (slot === 0) return 0;
    return units * units * (this.#isReused(slot) ? REUSED_WEIGHT : 1);
  }

  #stretchAt(start: number, units: number): Stretch | undefined {
    const runs: Region[] = [];
    for (let at = start; at < start + units;) {
      const run = at < this.#memory.units ? this.#runAt(at) : undefined;
      if (!run || this.#costOf(run) === Infinity) return undefined;
      runs.push(run);
      at += run.units;
    }
    return runs;
  }

  /** Frees the first units of a stretch. Returns the reused objects that could not be moved, and are still there. */
  #vacate(stretch: Stretch, { units, slot: taker }: Request): readonly number[] {
    const start = stretch[0]?.at ?? 0;
    // Nothing may move into the stretch, so all of it stays allocated until the end.
    const held: Region[] = [];
    for (const { at, slot, units: free } of stretch) {
      if (slot !== 0) continue;
      const size = Math.min(free, start + units - at);
      held.push({ at: this.#space.takeFrom(at, size, taker), units: size, slot: taker });
    }
    const rank = ({ slot, units: size }: Region): number =>
      size + (this.#isReused(slot) ? this.#memory.units : 0);
    const residents = stretch.filter(({ slot }) => slot !== 0).sort((a, b) => rank(b) - rank(a));
    const unmoved: number[] = [];
    for (const slot of new Set(residents.map((run) => run.slot))) {
      const former = this.#objects.move(slot);
      if (former.length === 0) unmoved.push(slot);
      held.push(...former);
    }
    for (const { at, units: size } of held) this.#space.give(at, size);
    const { reused = [], unused = [] } = Object.groupBy(unmoved, (slot) =>
      this.#isReused(slot) ? 'reused' : 'unused',
    );
    for (const slot of unused) {
      this.#lists.addGhost(slot, this.#lists.small);
      this.#remove(slot);
    }
    return reused;
  }

  #runAt(at: number): Region {
    const found = this.#space.lookAt(at);
    if ('free' in found) return { at, units: found.free, slot: 0 };
    const { bodyAt, bodyUnits, textUnits } = this.#memory;
    const { slot } = found;
    const isBody = bodyUnits.get(slot) > 0 && bodyAt.get(slot) === at;
    return { at, units: isBody ? bodyUnits.get(slot) : textUnits.get(slot), slot };
  }

  /** An object that is being written or read has to stay. */
  #isMovable(slot: number): boolean {
    return (this.#memory.stamp.get(slot) & STATE_BITS) === LIVE && !this.#leases.isLeased(slot);
  }

  #isReused(slot: number): boolean {
    return this.#memory.queue.get(slot) === MAIN_QUEUE || this.#lists.usesOf(slot) > 0;
  }

  #remove(slot: number): void {
    this.#objects.remove(slot);
    this.#memory.header.add(EVICTIONS, 1);
  }
}
