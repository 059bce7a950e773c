import { TierLink } from '../tiers/tier-link.js';
import type { TierOptions } from '../tiers/tier-options.js';
import type { CacheStore } from './cache-store.js';
import { createStoreMemory } from './shared/create-store-memory.js';
import { SharedStore } from './shared/shared-store.js';
import { TieredStore } from './tiered-store.js';

export interface NamedCacheOptions {
  /** The limit for the whole process. */
  readonly maxSizeBytes: number;
  readonly maxObjectSizeBytes: number;
  /** The second tier. */
  readonly tier?: TierOptions;
}

export type NamedCaches = Readonly<Record<string, NamedCacheOptions>>;

/** A thread's access to the caches of the process. */
export interface CacheShare {
  /** The number of this thread, starting at 0. */
  readonly thread: number;
  /** The number of threads that serve requests. */
  readonly threads: number;
  /** The shared memory of each store, by name. */
  readonly buffers: Readonly<Record<string, SharedArrayBuffer>>;
  /** The shared table in which threads coordinate their fetches. */
  readonly flights: SharedArrayBuffer;
}

/** The caches of the configuration file as one thread sees them. */
export interface OpenStores {
  readonly stores: ReadonlyMap<string, CacheStore>;
  /** The stores whose statistics this thread publishes. Each store of the process is reported by exactly one thread. */
  readonly reported: ReadonlyMap<string, CacheStore>;
  /** The links of the caches with a second tier. They must be connected to that tier. */
  readonly links: ReadonlyMap<string, TierLink>;
}

/**
 * Without a `share` the thread is alone and allocates its own memory. A cache that got no memory has no store, so its
 * requests bypass the cache.
 */
export function openStores(caches: NamedCaches, share: CacheShare | undefined): OpenStores {
  const stores = new Map<string, CacheStore>();
  const links = new Map<string, TierLink>();
  const thread = share?.thread ?? 0;
  for (const [name, { maxSizeBytes, maxObjectSizeBytes, tier }] of Object.entries(caches)) {
    const memory = share ? share.buffers[name] : createStoreMemory(maxSizeBytes, 1);
    if (!memory) continue;
    const settings = { memory, thread, maxObjectBytes: maxObjectSizeBytes };
    const link = share && tier && new TierLink(tier);
    if (link) links.set(name, link);
    stores.set(name, link ? new TieredStore(settings, link) : new SharedStore(settings));
  }
  return { stores, reported: thread === 0 ? stores : new Map(), links };
}
