import { isMeant, type Purge } from '../purge.js';
import { DescriptionReader, expiryPositionOf } from './description-codec.js';
import type { StoreIndex } from './store-index.js';
import { LIVE, type StoreMemory } from './store-memory.js';

/**
 * Removes or expires the objects in some slots that a purge matches, and returns their number. The caller
 * must hold the lock.
 */
export function purgeSlots(
  memory: StoreMemory,
  index: StoreIndex,
  { slots, purge }: { readonly slots: readonly number[]; readonly purge: Purge },
): number {
  let purged = 0;
  for (const slot of slots) {
    if (index.stateOf(slot) !== LIVE) continue;
    const facts = new DescriptionReader(memory, slot).facts();
    if (!isMeant(facts, purge)) continue;
    if (!purge.isSoft) index.remove(slot);
    else if (facts.freshUntilMs <= purge.atMs || !expire(memory, index, { slot, atMs: purge.atMs })) continue;
    purged++;
  }
  return purged;
}

/** Returns false if an earlier purge has already ended the lifetime. */
function expire(
  memory: StoreMemory,
  index: StoreIndex,
  { slot, atMs }: { readonly slot: number; readonly atMs: number },
): boolean {
  const at = expiryPositionOf(memory, slot);
  if (memory.floats[at] !== 0) return false;
  index.alter(slot, () => (memory.floats[at] = atMs));
  return true;
}
