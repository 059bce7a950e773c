import { PURGE_LOG_CELLS, ringBytesOf } from '../purge-log.js';
import { Cells } from '../cells.js';

/** The allocation unit, in bytes. */
export const UNIT = 128;
/** The number of free lists: eight for each power of two of units. */
export const SIZE_CLASSES = 256;
/** One object slot per this many bytes of the budget. */
const BYTES_PER_SLOT = 1536;
const MAX_SLOTS = 2 ** 22;
const CELL = Int32Array.BYTES_PER_ELEMENT;

/** The number of columns for each slot, excluding the leases. */
const SLOT_COLUMNS = 17;
const BUCKET_COLUMNS = 6;
/** The number of nodes, made of 32-bit numbers, that fit in a unit. Nodes precede a description. */
const NODES_PER_UNIT = UNIT / 16;
export const HEADER_CELLS = 64;

/** The states of a slot, stored in the lower bits of its stamp. */
export const FREE = 0;
/** Its body is being written. */
export const PENDING = 1;
export const LIVE = 2;
/** Removed from the index, but its body may still have readers. */
export const GONE = 3;
export const STATE_BITS = 3;

/** Cells of the header. */
export const LOCK = 0;
export const LOCK_WAITERS = 1;
export const OBJECTS = 2;
export const EVICTIONS = 3;
export const USED_UNITS = 4;
export const PENDING_UNITS = 5;
/** The head of the list of freed slots. */
export const FREE_SLOT = 6;
/** Slots from here on were never used. */
export const UNUSED_SLOT = 7;
/** Three cells for each queue. */
export const QUEUES = 8;
/** The header cell that stores how many cells the leases of a slot occupy, with one bit for each thread. */
export const LEASE_CELLS = 20;
/** See `EvictionLists.extraSize`. */
export const EXTRA_UNITS = 21;
/** The number of objects that have been added, which is the time for eviction. */
export const CLOCK = 22;

/**
 * A store in one block of shared memory, as large as its budget: first the tables, then the slab that holds
 * bodies and descriptions. The slots are the source of truth. Everything else can be rebuilt from them if a
 * thread dies during a change. The columns of a slot are therefore written only while it is not live, and its
 * stamp last.
 *
 * Slots are numbered from 1, and 0 means no slot.
 */
export class StoreMemory {
  readonly shared: SharedArrayBuffer;
  readonly slots: number;
  readonly buckets: number;
  readonly units: number;

  readonly header: Cells;
  /** Heads of the lists of free space. */
  readonly spaces: Cells;

  /** The generation and state of a slot. A changed stamp invalidates all cached information about the slot. */
  readonly stamp: Cells;
  readonly keyHash: Cells;
  readonly keyNext: Cells;
  readonly variantHash: Cells;
  readonly uriHash: Cells;
  readonly uriNext: Cells;
  readonly bodyAt: Cells;
  readonly bodyUnits: Cells;
  readonly textAt: Cells;
  readonly textUnits: Cells;
  readonly textLength: Cells;
  /** A bit for each thread that reads the body, in {@link leaseCells} cells for each slot. */
  readonly leases: Cells;
  readonly leaseCells: number;
  /** The thread that writes the body, and later the queue that contains the slot. */
  readonly queue: Cells;
  readonly older: Cells;
  readonly newer: Cells;
  readonly uses: Cells;
  /** The {@link CLOCK} when the object was added or last used. */
  readonly usedAt: Cells;
  /** How often the object was leased, for reports. */
  readonly hits: Cells;

  /** The first slot of each hash bucket, for keys and for URIs. */
  readonly keyHeads: Cells;
  readonly uriHeads: Cells;
  /** The first node of each hash bucket for tags. See TagChains. */
  readonly tagHeads: Cells;
  /** A change counter for the keys of each bucket. */
  readonly versions: Cells;
  /** The hashes of evicted keys. */
  readonly ghosts: Cells;
  /** The `usedAt` of each of them, and in the lowest bits the queue that evicted it. */
  readonly ghostTimes: Cells;

  readonly purges: Cells;
  readonly purgeRing: Buffer;
  /** See SlabSpace. */
  readonly tags: Cells;
  readonly slab: Buffer;
  /** The slab again, as integers and as floats. */
  readonly words: Cells;
  readonly floats: Float64Array;
  readonly slabAt: number;

  constructor(shared: SharedArrayBuffer) {
    this.shared = shared;
    this.leaseCells = new Int32Array(shared, 0, HEADER_CELLS)[LEASE_CELLS] ?? 1;
    const sizes = sizesOf(shared.byteLength, this.leaseCells);
    this.slots = sizes.slots;
    this.buckets = sizes.buckets;
    this.units = sizes.units;
    let at = 0;
    const take = (cells: number): Cells => {
      const taken = new Cells(new Int32Array(shared, at, cells));
      at += cells * CELL;
      return taken;
    };
    const perSlot = (): Cells => take(this.slots + 1);
    const perBucket = (): Cells => take(this.buckets);
    this.header = take(HEADER_CELLS);
    this.spaces = take(SIZE_CLASSES);
    this.stamp = perSlot();
    this.keyHash = perSlot();
    this.keyNext = perSlot();
    this.variantHash = perSlot();
    this.uriHash = perSlot();
    this.uriNext = perSlot();
    this.bodyAt = perSlot();
    this.bodyUnits = perSlot();
    this.textAt = perSlot();
    this.textUnits = perSlot();
    this.textLength = perSlot();
    this.leases = take((this.slots + 1) * this.leaseCells);
    this.queue = perSlot();
    this.older = perSlot();
    this.newer = perSlot();
    this.uses = perSlot();
    this.usedAt = perSlot();
    this.hits = perSlot();
    this.keyHeads = perBucket();
    this.uriHeads = perBucket();
    this.tagHeads = perBucket();
    this.versions = perBucket();
    this.ghosts = perBucket();
    this.ghostTimes = perBucket();
    this.purges = take(PURGE_LOG_CELLS);
    this.purgeRing = Buffer.from(shared, at, ringBytesOf(shared.byteLength));
    at += this.purgeRing.length;
    this.tags = take(this.units);
    this.slabAt = Math.ceil(at / UNIT) * UNIT;
    this.slab = Buffer.from(shared, this.slabAt, this.units * UNIT);
    this.words = new Cells(new Int32Array(shared, this.slabAt, (this.units * UNIT) / CELL));
    this.floats = new Float64Array(shared, this.slabAt, (this.units * UNIT) / (2 * CELL));
  }

  /** The start of a body; by default, all of the space that was allocated for it. */
  bodyOf(slot: number, bytes = this.bodyUnits.get(slot) * UNIT): Buffer {
    return this.viewOf(this.bodyAt.get(slot) * UNIT, bytes);
  }

  viewOf(at: number, bytes: number): Buffer {
    return Buffer.from(this.shared, this.slabAt + at, bytes);
  }

  /** Returns the first node of a slot's description. Nodes are numbered across the whole slab. */
  textNodeOf(slot: number): number {
    return this.textAt.get(slot) * NODES_PER_UNIT;
  }
}

function sizesOf(
  bytes: number,
  leaseCells: number,
): { readonly slots: number; readonly buckets: number; readonly units: number } {
  const slots = Math.min(MAX_SLOTS, Math.floor(bytes / BYTES_PER_SLOT));
  const buckets = 2 ** Math.ceil(Math.log2(slots));
  const perSlot = (SLOT_COLUMNS + leaseCells) * (slots + 1);
  const cells = HEADER_CELLS + SIZE_CLASSES + PURGE_LOG_CELLS + perSlot + BUCKET_COLUMNS * buckets;
  const slabBytes = bytes - cells * CELL - ringBytesOf(bytes) - UNIT;
  return { slots, buckets, units: Math.floor(slabBytes / (UNIT + CELL)) };
}

export function unitsFor(bytes: number): number {
  return Math.ceil(bytes / UNIT);
}
