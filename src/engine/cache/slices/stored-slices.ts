import type { ByteRange } from '../semantics/byte-ranges.js';
import type { StoredResponse } from '../stored-response.js';
import type { CacheKey } from '../stores/cache-key.js';
import type { CacheStore } from '../stores/cache-store.js';
import { sliceAt, sliceBytesOf, sliceKeyOf } from './sliced-response.js';

/** A backend may declare any length, so only this many slices are checked at a time. */
const MAX_SCANNED = 4096;
/** Slices that are read from the second tier before a response starts. The others are read when the client gets to them. */
const MAX_LOADED_SLICES = 8;

/** The slices of one version of a response, in memory and in the second tier. */
export class StoredSlices {
  readonly #store: CacheStore;
  readonly #key: CacheKey;
  readonly #whole: StoredResponse;

  /** `key` is that of the response's description. */
  constructor(store: CacheStore, key: CacheKey, whole: StoredResponse) {
    this.#store = store;
    this.#key = key;
    this.#whole = whole;
  }

  /** How much of the ranges is in memory. */
  coverageOf(ranges: readonly ByteRange[]): 'all' | 'some' | 'none' {
    let [isAnyFound, isAnyMissing] = [false, false];
    for (const key of this.#keysOf(ranges)) {
      if (this.#store.lookup(key).length > 0) isAnyFound = true;
      else isAnyMissing = true;
      if (isAnyFound && isAnyMissing) return 'some';
    }
    return isAnyMissing ? 'none' : 'all';
  }

  /**
   * Loads the first missing slices of the ranges from the second tier, and calls back with whether any were found.
   * Returns false if there is nothing to wait for.
   */
  loadFromTier(ranges: readonly ByteRange[], done: (isAnyFound: boolean) => void): boolean {
    const { below } = this.#store;
    if (!below) return false;
    let [open, isAnyFound] = [0, false];
    const arrived = (isFound: boolean): void => {
      isAnyFound ||= isFound;
      if (--open === 0) done(isAnyFound);
    };
    for (const key of this.#keysOf(ranges, MAX_LOADED_SLICES)) {
      const isMissing = this.#store.lookup(key).length === 0;
      if (isMissing && below.loadFromTier({ key: key.text, uri: this.#whole.uri }, arrived)) open++;
    }
    return open > 0;
  }

  /** Removes the slices of a version that has been replaced. Any that remain are unreachable, and expire or are evicted. */
  remove(): void {
    const { length, uri } = this.#whole;
    for (const key of this.#keysOf([{ first: 0, last: length - 1 }])) {
      const [object] = this.#store.lookup(key);
      if (object) this.#store.remove(object);
      else this.#store.below?.remove({ key: key.text, uri });
    }
  }

  *#keysOf(ranges: readonly ByteRange[], most = MAX_SCANNED): Generator<CacheKey, void> {
    const sliceBytes = sliceBytesOf(this.#store);
    let count = 0;
    for (const { first, last } of ranges) {
      for (let offset = first; offset <= last && count < most; count++) {
        const slice = sliceAt(offset, sliceBytes, this.#whole.length);
        yield sliceKeyOf(this.#key, this.#whole, slice);
        offset = slice.last + 1;
      }
    }
  }
}
