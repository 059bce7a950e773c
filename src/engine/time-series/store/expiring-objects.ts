import { BoundedMap } from '../../../shared/util/collections/bounded-map.js';
import type { CacheStore, StoredObject } from '../../cache/stores/cache-store.js';

/** Beyond this number, the oldest objects are left to the eviction of their store. */
const MAX_OBJECTS = 16_384;
const SWEEP_MS = 5000;

/**
 * Frees the memory of whole responses that have expired. Their keys contain a time, so nothing replaces them, and they
 * would fill the store.
 */
export class ExpiringObjects {
  readonly #objects = new BoundedMap<{ readonly store: CacheStore; readonly endMs: number }, StoredObject>(
    MAX_OBJECTS,
  );
  readonly #now: () => number;
  #sweptAtMs = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(now: () => number) {
    this.#now = now;
  }

  add(store: CacheStore, object: StoredObject, lifetimeMs: number): void {
    const nowMs = this.#now();
    this.#objects.set(object, { store, endMs: nowMs + lifetimeMs });
    if (!this.#timer || nowMs - this.#sweptAtMs >= SWEEP_MS) this.#sweep();
  }

  readonly #sweep = (): void => {
    this.#sweptAtMs = this.#now();
    for (const [object, { store, endMs }] of this.#objects) {
      if (endMs > this.#sweptAtMs) continue;
      store.unload(object);
      this.#objects.delete(object);
    }
    clearTimeout(this.#timer);
    this.#timer = this.#objects.size > 0 ? setTimeout(this.#sweep, SWEEP_MS).unref() : undefined;
  };
}
