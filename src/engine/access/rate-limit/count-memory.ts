/** The memory layout of a {@link CountTable}: a few header cells, then entries in buckets. */

/** Cells of 32 bits at the beginning of the memory. */
export const EPOCH = 0;
export const SEED_A = 1;
export const SEED_B = 2;
/** Something was counted since it was cleared. In a line of its own: what all requests read is never written. */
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
/** What of `CURRENT` they know. */
export const PUBLISHED = 6;
export const ACTIVE = 7;
export const ENTRY = 8;

/** Entries that a key can be in. */
export const WAYS = 4;
const MAX_BUCKETS = 16_384;

/** Memory for a table; the system gives it page by page as it is used. */
export function createCountMemory(isKeyed: boolean): SharedArrayBuffer {
  const buckets = isKeyed ? MAX_BUCKETS : 1;
  const memory = new SharedArrayBuffer((HEADER + buckets * WAYS * ENTRY) * Int32Array.BYTES_PER_ELEMENT);
  // With a known seed, an attacker could find keys that share a counter.
  crypto.getRandomValues(new Int32Array(memory, SEED_A * Int32Array.BYTES_PER_ELEMENT, 2));
  return memory;
}

/** A dead thread cannot report the end of its requests, so the counts of active requests start over. */
export function resetActive(memory: SharedArrayBuffer): void {
  const cells = new Int32Array(memory);
  Atomics.add(cells, EPOCH, 1);
  for (let at = HEADER; at < cells.length; at += ENTRY) Atomics.store(cells, at + ACTIVE, 0);
}
