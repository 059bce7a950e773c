import type { SharedObject } from './shared-object.js';

/** The objects that a thread found under a key, and the version at the time of that lookup. */
export interface KeyView {
  readonly version: number;
  readonly objects: readonly SharedObject[];
}

/** The number of keys in each of the cache's two generations. */
const HALF = 8192;

/** Caches a thread's recent lookups in a shared store, so that they need not be decoded again. */
export class RecentViews {
  #recent = new Map<string, KeyView>();
  #before = new Map<string, KeyView>();

  get(key: string): KeyView | undefined {
    const view = this.#recent.get(key);
    if (view) return view;
    const old = this.#before.get(key);
    if (old) this.set(key, old);
    return old;
  }

  set(key: string, view: KeyView): void {
    if (this.#recent.size >= HALF) {
      this.#before = this.#recent;
      this.#recent = new Map();
    }
    this.#recent.set(key, view);
  }

  delete(key: string): void {
    this.#recent.delete(key);
    this.#before.delete(key);
  }
}
