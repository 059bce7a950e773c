import { SIZE_CLASSES, type StoreMemory, UNIT, USED_UNITS } from './store-memory.js';

const NONE = -1;
const WORDS_PER_UNIT = UNIT / Int32Array.BYTES_PER_ELEMENT;
/** The number of free runs of a similar size that are checked before a larger run is split. */
const MAX_LOOKS = 16;

/** A run of units that is allocated to a slot. */
export interface Region {
  readonly at: number;
  readonly units: number;
  readonly slot: number;
}

/**
 * Allocates runs of the slab. A free run has its size in the tags of its first and last unit, so that
 * neighbours coalesce when they are freed. It is in a free list for its size, with the links stored in the
 * run itself. An allocated run has its slot number, negated, in the first tag.
 */
export class SlabSpace {
  readonly #memory: StoreMemory;

  constructor(memory: StoreMemory) {
    this.#memory = memory;
  }

  /** Allocates a run of this size to the slot. Returns its first unit, or -1 if there is no room. */
  take(units: number, slot: number): number {
    const at = this.#find(units);
    return at === NONE ? NONE : this.takeFrom(at, units, slot);
  }

  /** Allocates the beginning of the free run at a unit, and returns that unit. */
  takeFrom(at: number, units: number, slot: number): number {
    const size = this.#memory.tags.get(at);
    this.#unlist(at, size);
    if (size > units) this.#list(at + units, size - units);
    this.#markTaken({ at, units, slot });
    this.#memory.header.add(USED_UNITS, units);
    return at;
  }

  /** Extends an allocated run into the free space that follows it. Returns false if that space is too small. */
  extend({ at, units, slot }: Region, more: number): boolean {
    const { tags, header } = this.#memory;
    const end = at + units;
    const free = end < this.#memory.units ? tags.get(end) : 0;
    if (free < more) return false;
    this.#unlist(end, free);
    if (free > more) this.#list(end + more, free - more);
    this.#markTaken({ at, units: units + more, slot });
    header.add(USED_UNITS, more);
    return true;
  }

  give(at: number, units: number): void {
    if (units === 0) return;
    const { tags, header } = this.#memory;
    header.add(USED_UNITS, -units);
    let from = at;
    let size = units;
    const before = at > 0 ? tags.get(at - 1) : 0;
    if (before > 0) {
      from = at - before;
      size += before;
      this.#unlist(from, before);
    }
    const after = at + units < this.#memory.units ? tags.get(at + units) : 0;
    if (after > 0) {
      size += after;
      this.#unlist(at + units, after);
    }
    this.#list(from, size);
  }

  /** Shrinks an allocated run, keeping its beginning as runs of these sizes. */
  cut({ at, units, slot }: Region, ...kept: readonly number[]): void {
    let end = at;
    for (const size of kept) {
      if (size > 0) this.#markTaken({ at: end, units: size, slot });
      end += size;
    }
    this.give(end, at + units - end);
  }

  /** The start of one of the largest free runs, or 0 if there is none. */
  largest(): number {
    const { spaces } = this.#memory;
    for (let size = SIZE_CLASSES - 1; size >= 0; size--)
      if (spaces.get(size) > 0) return spaces.get(size) - 1;
    return 0;
  }

  /** Describes the run that starts at a unit: the slot that owns it, or its size if it is free. */
  lookAt(at: number): { readonly slot: number } | { readonly free: number } {
    const tag = this.#memory.tags.get(at);
    return tag > 0 ? { free: tag } : { slot: -tag };
  }

  /** Resets the allocator so that everything except these regions is free. */
  reset(taken: readonly Region[]): void {
    const { header, spaces, units } = this.#memory;
    spaces.fill(0);
    let end = 0;
    let used = 0;
    for (const region of taken.toSorted((a, b) => a.at - b.at)) {
      if (region.at > end) this.#list(end, region.at - end);
      this.#markTaken(region);
      end = region.at + region.units;
      used += region.units;
    }
    if (end < units) this.#list(end, units - end);
    header.set(USED_UNITS, used);
  }

  #markTaken({ at, units, slot }: Region): void {
    this.#memory.tags.set(at + units - 1, 0);
    this.#memory.tags.set(at, -slot);
  }

  #find(units: number): number {
    const { spaces, tags } = this.#memory;
    let size = classOf(units);
    let at = spaces.get(size) - 1;
    for (let looks = 0; at !== NONE && looks < MAX_LOOKS; looks++) {
      if (tags.get(at) >= units) return at;
      at = this.#next(at);
    }
    // Every run of a larger class is large enough.
    for (size++; size < SIZE_CLASSES; size++) {
      const first = spaces.get(size) - 1;
      if (first !== NONE) return first;
    }
    return NONE;
  }

  /** Links hold a position plus one. */
  #next(at: number): number {
    return this.#memory.words.get(at * WORDS_PER_UNIT) - 1;
  }

  #list(at: number, size: number): void {
    const { tags, spaces, words } = this.#memory;
    tags.set(at, size);
    tags.set(at + size - 1, size);
    const list = classOf(size);
    const next = spaces.get(list);
    words.set(at * WORDS_PER_UNIT, next);
    words.set(at * WORDS_PER_UNIT + 1, 0);
    if (next > 0) words.set((next - 1) * WORDS_PER_UNIT + 1, at + 1);
    spaces.set(list, at + 1);
  }

  #unlist(at: number, size: number): void {
    const { spaces, words } = this.#memory;
    const next = words.get(at * WORDS_PER_UNIT);
    const previous = words.get(at * WORDS_PER_UNIT + 1);
    if (next > 0) words.set((next - 1) * WORDS_PER_UNIT + 1, previous);
    if (previous > 0) words.set((previous - 1) * WORDS_PER_UNIT, next);
    else spaces.set(classOf(size), next);
  }
}

/** Sizes in one class differ by an eighth at most, so a run that fits is found without splitting a much larger one. */
function classOf(units: number): number {
  if (units < 8) return units;
  const shift = 28 - Math.clz32(units);
  return 8 * shift + (units >> shift);
}
