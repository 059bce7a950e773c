/** The memory layout of a {@link CountTable}: a few header cells, then entries in buckets. */

/** The 32-bit header cells at the start of the memory. */
export const EPOCH = 0;
export const SEED_A = 1;
export const SEED_B = 2;
/**
 * Set if anything was counted since it was cleared. It has its own cache line, so that the line that all requests read
 * is never written.
 */
export const TOUCHED = 16;
export const HEADER = 32;

/** Cells of an entry. */
export const KEY_A = 0;
export const KEY_B = 1;
export const WINDOW = 2;
export const CURRENT = 3;
export const PREVIOUS = 4;
/** Counted by other replicas in this window. */
export const ELSEWHERE = 5;
/** The part of `CURRENT` that was published to other replicas. */
export const PUBLISHED = 6;
export const ACTIVE = 7;
export const ENTRY = 8;

/** The number of entries that a key may occupy. */
export const WAYS = 4;
const MAX_BUCKETS = 16_384;

/** Allocates the memory for a table. The system commits it page by page as it is used. */
export function createCountMemory(isKeyed: boolean): SharedArrayBuffer {
  const buckets = isKeyed ? MAX_BUCKETS : 1;
  const memory = new SharedArrayBuffer((HEADER + buckets * WAYS * ENTRY) * Int32Array.BYTES_PER_ELEMENT);
  // With a known seed, an attacker could find keys that share a counter.
  // getRandomValues rejects shared memory.
  new Int32Array(memory).set(crypto.getRandomValues(new Int32Array(2)), SEED_A);
  return memory;
}

/** A dead thread cannot report the end of its requests, so the counts of active requests start over. */
export function resetActive(memory: SharedArrayBuffer): void {
  const cells = new Int32Array(memory);
  Atomics.add(cells, EPOCH, 1);
  for (let at = HEADER; at < cells.length; at += ENTRY) Atomics.store(cells, at + ACTIVE, 0);
}
