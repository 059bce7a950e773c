import { TierLink } from '../tiers/tier-link.js';
import type { TierOptions } from '../tiers/tier-options.js';
import type { CacheStore } from './cache-store.js';
import { MemoryStore } from './memory-store.js';
import { SharedStore } from './shared/shared-store.js';
import { TieredStore } from './tiered-store.js';

export interface NamedCacheOptions {
  /** Of the whole process. */
  readonly maxSizeBytes: number;
  readonly maxObjectSizeBytes: number;
  /** Below memory. */
  readonly tier?: TierOptions;
}

export type NamedCaches = Readonly<Record<string, NamedCacheOptions>>;

/** A thread's part in the caches of the process. */
export interface CacheShare {
  /** From 0. */
  readonly thread: number;
  /** How many serve. */
  readonly threads: number;
  /** The stores that they have in common, by name. */
  readonly memories: Readonly<Record<string, SharedArrayBuffer>>;
  /** Where they agree about who fetches. */
  readonly flights: SharedArrayBuffer;
}

/** The caches of the configuration file as one thread sees them. */
export interface OpenStores {
  readonly stores: ReadonlyMap<string, CacheStore>;
  /** Those whose statistics this thread publishes: each store of the process is in one thread's list. */
  readonly reported: ReadonlyMap<string, CacheStore>;
  /** Of caches with a tier below memory; they have to be connected with it. */
  readonly links: ReadonlyMap<string, TierLink>;
}

/** One thread keeps a cache in its own memory. Several need it in common: each would know another truth. */
export function openStores(caches: NamedCaches, share: CacheShare | undefined): OpenStores {
  const stores = new Map<string, CacheStore>();
  const reported = new Map<string, CacheStore>();
  const links = new Map<string, TierLink>();
  for (const [name, options] of Object.entries(caches)) {
    const memory = share?.memories[name];
    const link = memory && options.tier && new TierLink(options.tier);
    if (link) links.set(name, link);
    const store = memory ? sharedStore(memory, { options, share, link }) : ownStore(options, share);
    stores.set(name, store);
    if (!memory || share.thread === 0) reported.set(name, store);
  }
  return { stores, reported, links };
}

interface SharedPart {
  readonly options: NamedCacheOptions;
  readonly share: CacheShare;
  readonly link: TierLink | undefined;
}

function sharedStore(memory: SharedArrayBuffer, { options, share, link }: SharedPart): SharedStore {
  const settings = { memory, thread: share.thread, maxObjectBytes: options.maxObjectSizeBytes };
  return link ? new TieredStore(settings, link) : new SharedStore(settings);
}

function ownStore(
  { maxSizeBytes, maxObjectSizeBytes: maxObjectBytes }: NamedCacheOptions,
  share: CacheShare | undefined,
): MemoryStore {
  const isAlone = (share?.threads ?? 1) === 1;
  return new MemoryStore({ maxSizeBytes: isAlone ? maxSizeBytes : 0, maxObjectBytes });
}
