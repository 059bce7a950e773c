import type { Purge } from '../../stores/purge.js';
import { PurgeList } from '../purge-list.js';
import type { DiskStore } from './disk-store.js';

/** A sweep reads every record, so it waits for this many purges. It begins well before a limit of {@link PurgeList}. */
const MIN_PURGES = 10_000;
const MIN_PATTERNS = 200;

/** Applies the stored purges to every object on disk in small steps, and then retires them, like Varnish's ban lurker. */
export class PurgeSweep {
  readonly #store: DiskStore;
  #purges = 0;
  #patterns = 0;
  /** The sweep follows the keys, because an object that is rewritten meanwhile keeps its key. */
  #running: { readonly purges: readonly Purge[]; readonly list: PurgeList; lastKey: string } | undefined;

  constructor(store: DiskStore) {
    this.#store = store;
  }

  get isDue(): boolean {
    if (this.#store.isMigrating) return false;
    return this.#running !== undefined || this.#purges >= MIN_PURGES || this.#patterns >= MIN_PATTERNS;
  }

  /** Call for each purge that the store keeps. */
  count({ pattern }: Purge): void {
    this.#purges++;
    if (pattern !== undefined) this.#patterns++;
  }

  /** Works for about this many ms. When the sweep ends, returns the purges that still apply. */
  step(ms: number): readonly Purge[] | undefined {
    const { index } = this.#store;
    const sweep = (this.#running ??= { ...this.#begin(), lastKey: '' });
    const endMs = performance.now() + ms;
    for (let object; (object = index.after(sweep.lastKey));) {
      this.#store.revise(object, (response) => sweep.list.apply(response, Date.now()));
      sweep.lastKey = object.key;
      if (performance.now() >= endMs) return undefined;
    }
    this.#running = undefined;
    index.removePurges(sweep.purges);
    return index.compactPurges();
  }

  #begin(): { readonly purges: readonly Purge[]; readonly list: PurgeList } {
    const purges = this.#store.index.compactPurges();
    const list = new PurgeList();
    for (const purge of purges) list.add(purge);
    this.#purges = this.#patterns = 0;
    return { purges, list };
  }
}
