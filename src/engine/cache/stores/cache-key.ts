import { fnv1a } from '../../../shared/util/hash.js';

/** The key of a stored response. It has its own hash, so that all threads compute the same slot for it. */
export interface CacheKey {
  readonly text: string;
  /** 32 bits. */
  readonly hash: number;
}

export function cacheKeyOf(text: string): CacheKey {
  return { text, hash: fnv1a(text) };
}

/** Tells which keys recur soon. Caching something for the others would only create old-generation garbage. */
export class RecentKeys {
  readonly #hashes: Uint32Array;

  /** `size` is a power of two: about the number of other keys after which one is forgotten. */
  constructor(size: number) {
    this.#hashes = new Uint32Array(size);
  }

  /** Records the key, and returns whether it was recorded already. */
  isRepeated({ hash }: CacheKey): boolean {
    const at = hash & (this.#hashes.length - 1);
    const before = this.#hashes[at];
    this.#hashes[at] = hash;
    return before === hash;
  }
}
