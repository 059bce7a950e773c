/** The key of a stored response. It has its own hash, so that all threads compute the same slot for it. */
export interface CacheKey {
  readonly text: string;
  /** 32 bits. */
  readonly hash: number;
}

export function cacheKeyOf(text: string): CacheKey {
  return { text, hash: hashOf(text) };
}

/** FNV-1a, 32 bits. */
export function hashOf(text: string): number {
  let hash = 0x811c9dc5;
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
  return hash >>> 0;
}
