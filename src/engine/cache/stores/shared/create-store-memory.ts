import { SlabSpace } from './slab-space.js';
import { HEADER_CELLS, LEASE_CELLS, StoreMemory, UNUSED_SLOT } from './store-memory.js';

/** Anything smaller leaves hardly any room beside the tables. */
const LEAST_BYTES = 64 * 1024;

/**
 * Allocates the memory of a store for this many threads. It is smaller than requested if the machine cannot
 * allocate that much contiguously, and undefined if it would be too small to be useful.
 */
export function createStoreMemory(bytes: number, threads: number): SharedArrayBuffer | undefined {
  for (let size = bytes; size >= LEAST_BYTES; size = Math.floor(size / 2)) {
    const shared = allocate(size);
    if (!shared) continue;
    new Int32Array(shared, 0, HEADER_CELLS)[LEASE_CELLS] = Math.ceil(threads / 32);
    const memory = new StoreMemory(shared);
    memory.header.set(UNUSED_SLOT, 1);
    new SlabSpace(memory).reset([]);
    return shared;
  }
  return undefined;
}

function allocate(bytes: number): SharedArrayBuffer | undefined {
  try {
    return new SharedArrayBuffer(bytes);
  } catch (error) {
    if (error instanceof RangeError) return undefined;
    throw error;
  }
}
