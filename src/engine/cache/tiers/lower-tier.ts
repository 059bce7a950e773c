import type { Purge } from '../stores/purge.js';

/** What a lower tier finds an object by. */
export interface TierAddress {
  /** Text of the `CacheKey`. */
  readonly key: string;
  /** As in `StoredResponse.uri`. */
  readonly uri: string;
}

/**
 * A store below memory: slower, but it outlives the process, or other replicas have it in common. Nothing is served from it:
 * what it has is brought to memory first. Whatever goes wrong in it costs hits, never a response.
 */
export interface LowerTier {
  /** As users name it: `filesystem`, `redis`. */
  readonly name: string;
  /** Other replicas write to it, so it may have something newer than memory. */
  readonly isShared: boolean;
  /**
   * Brings to memory what lies under a key, and calls back once, when it is time to look there again: whether something was
   * brought. What is late, broken or purged is not. False: there is no use in asking now, and nobody calls back.
   */
  loadFromTier(address: TierAddress, done: (isFound: boolean) => void): boolean;
  /** Memory has something new under the key. */
  keep(address: TierAddress): void;
  remove(address: TierAddress): void;
  /**
   * Resolves when nobody will recall what is meant any more; other replicas that have the tier in common forget it as well, in memory too.
   * Rejects when that is not certain.
   */
  purge(purge: Purge): Promise<void>;
}
