import { isMeant, type Purge } from '../purge.js';
import { bytesOfFacts, decodeFacts, EXPIRED_AT, type Facts } from './description-codec.js';
import type { StoreIndex } from './store-index.js';
import { LIVE, type StoreMemory, UNIT } from './store-memory.js';
import { NODE_CELLS } from './tag-chains.js';

/** Forgets those of some slots that a purge means, or ends their lifetime; how many that were. For whoever holds the lock. */
export function purgeSlots(
  memory: StoreMemory,
  index: StoreIndex,
  { slots, purge }: { readonly slots: readonly number[]; readonly purge: Purge },
): number {
  let purged = 0;
  for (const slot of slots) {
    if (index.stateOf(slot) !== LIVE) continue;
    const facts = factsAt(memory, slot);
    if (!isMeant(facts, purge)) continue;
    if (!purge.isSoft) index.remove(slot);
    else if (facts.freshUntilMs <= purge.atMs || !expire(memory, index, { slot, atMs: purge.atMs })) continue;
    purged++;
  }
  return purged;
}

/** What a purge asks for, without the rest of the description. */
export function factsAt(memory: StoreMemory, slot: number): Facts {
  const { words } = memory;
  const at = memory.textNodeOf(slot) * NODE_CELLS;
  return decodeFacts(memory.textOf(slot, bytesOfFacts(words.get(at), words.get(at + 1))));
}

/** False: another purge did it before. */
function expire(
  { textAt, slab }: StoreMemory,
  index: StoreIndex,
  { slot, atMs }: { readonly slot: number; readonly atMs: number },
): boolean {
  const at = textAt.get(slot) * UNIT + EXPIRED_AT;
  if (slab.readDoubleLE(at) > 0) return false;
  index.alter(slot, () => slab.writeDoubleLE(atMs, at));
  return true;
}
