import { interned } from '../../../base/text/interned.js';
import type { StoredResponse } from '../../stored-response.js';
import type { CacheKey } from '../cache-key.js';
import type { Placement, StoredObject } from '../cache-store.js';

export interface Description {
  readonly response: StoredResponse;
  readonly placement: Placement;
  readonly fieldLines?: string | undefined;
}

/** Interning the fields of a response pays off only if more hits follow. */
const HITS_BEFORE_INTERNING = 8;

/** One thread's view of an object in a shared store. */
export class SharedObject implements StoredObject {
  readonly key: CacheKey;
  readonly response: StoredResponse;
  readonly fieldLines: string | undefined;
  /** Changes from `either` to `disk` when this thread finds that the body has moved. It cannot move under a lease. */
  placement: Placement;
  readonly slot: number;
  /** The stamp of the slot when it was read. Any other stamp means that the object is gone. */
  readonly stamp: number;
  /** A view of the body, created by the first lease. */
  body: Buffer | undefined = undefined;
  isTransient = false;
  #hits = 0;

  constructor(key: CacheKey, { response, placement, fieldLines }: Description, slot: number, stamp: number) {
    this.key = key;
    this.response = response;
    this.fieldLines = fieldLines;
    this.placement = placement;
    this.slot = slot;
    this.stamp = stamp;
  }

  countHit(): void {
    if (++this.#hits !== HITS_BEFORE_INTERNING) return;
    // The strings are replaced with equal ones, so the response stays the same.
    const fields = this.response.fields as string[];
    for (const [at, text] of fields.entries()) fields[at] = interned(text);
  }
}

/** The least and the most keys in each generation of recent lookups. A view takes about 2.5 KB. */
const MIN_GENERATION_KEYS = 64;
const MAX_GENERATION_KEYS = 8192;

/** The objects that a thread found under a key, and the version at the time of that lookup. */
interface KeyView {
  readonly key: string;
  readonly version: number;
  readonly objects: readonly SharedObject[];
}

/**
 * Caches a thread's recent lookups in a shared store, so that they need not be decoded again. They are found by the hash that a
 * key has already, and keys with the same hash replace each other. A thread does not learn of evictions, so a generation
 * has no more keys than the store has objects. Otherwise the views of evicted objects would pile up for hours.
 */
export class RecentViews {
  #recent = new Map<number, KeyView>();
  #before = new Map<number, KeyView>();
  readonly #countObjects: () => number;

  constructor(countObjects: () => number) {
    this.#countObjects = countObjects;
  }

  get(key: CacheKey): KeyView | undefined {
    const recent = this.#recent.get(key.hash | 0);
    const view = recent ?? this.#before.get(key.hash | 0);
    if (view?.key !== key.text) return undefined;
    if (!recent) this.set(key, view);
    return view;
  }

  set({ hash }: CacheKey, view: KeyView): void {
    const { size } = this.#recent;
    if (size >= MAX_GENERATION_KEYS || (size >= MIN_GENERATION_KEYS && size >= this.#countObjects())) {
      this.#before = this.#recent;
      this.#recent = new Map();
    }
    this.#recent.set(hash | 0, view);
  }

  delete({ hash }: CacheKey): void {
    this.#recent.delete(hash | 0);
    this.#before.delete(hash | 0);
  }
}
