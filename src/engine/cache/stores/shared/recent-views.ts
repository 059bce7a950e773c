import type { SharedObject } from './shared-object.js';

/** What a thread found under a key, and when that was. */
export interface KeyView {
  readonly version: number;
  readonly objects: readonly SharedObject[];
}

/** Keys in half of it. */
const HALF = 8192;

/** What a thread has read of a shared store lately, so that it need not be read again. */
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
