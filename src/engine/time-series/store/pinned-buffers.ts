import { MemoryLease } from '../../../shared/util/memory-budget.js';

/** Smaller allocations are not tracked one by one. */
export const MIN_PINNED_BYTES = 64 * 1024;

interface Pin {
  readonly lease: MemoryLease;
  holders: number;
}

/** By allocation: a view keeps all of it alive, and many requests share one. */
const pins = new Map<ArrayBufferLike, Pin>();

/**
 * Counts the memory behind some buffers towards the memory budget, while a request that waits or sends slowly keeps them alive.
 * Returns the function that ends this, which may be called more than once, or undefined if the budget is used up.
 * @param ownBytes memory that only this request holds.
 */
export function pinBuffers(
  buffers: Iterable<Buffer>,
  namespace: string,
  ownBytes = 0,
): (() => void) | undefined {
  const allocations = new Set<ArrayBufferLike>();
  let smallBytes = ownBytes;
  for (const { buffer, length } of buffers) {
    if (buffer.byteLength >= MIN_PINNED_BYTES) allocations.add(buffer);
    else smallBytes += length;
  }
  const own = new MemoryLease('time-series', namespace);
  const pinned: ArrayBufferLike[] = [];
  const release = (): void => {
    own.release();
    for (const allocation of pinned.splice(0)) unpin(allocation);
  };
  const fits =
    (smallBytes < MIN_PINNED_BYTES || own.grow(smallBytes)) &&
    [...allocations].every((allocation) => pin(allocation, namespace) && pinned.push(allocation) > 0);
  if (fits) return release;
  release();
  return undefined;
}

function pin(allocation: ArrayBufferLike, namespace: string): boolean {
  const known = pins.get(allocation);
  if (known) {
    known.holders++;
    return true;
  }
  const lease = new MemoryLease('time-series', namespace);
  if (!lease.grow(allocation.byteLength)) return false;
  pins.set(allocation, { lease, holders: 1 });
  return true;
}

function unpin(allocation: ArrayBufferLike): void {
  const known = pins.get(allocation);
  if (!known || --known.holders > 0) return;
  known.lease.release();
  pins.delete(allocation);
}
