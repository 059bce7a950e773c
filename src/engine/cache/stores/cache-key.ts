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
