import { createStoreMemory } from '../../../src/engine/cache/stores/shared/create-store-memory.js';
import { SharedStore } from '../../../src/engine/cache/stores/shared/shared-store.js';

/** A store that one thread uses alone. */
export function privateStore(options: { maxSizeBytes: number; maxObjectBytes: number }): SharedStore {
  const memory = createStoreMemory(options.maxSizeBytes, 1);
  if (!memory) throw new Error(`${options.maxSizeBytes} bytes are too few for a store`);
  return new SharedStore({ memory, thread: 0, maxObjectBytes: options.maxObjectBytes });
}
