import type { Purge } from '../stores/purge.js';
import type { TierAddress } from './lower-tier.js';

/** A record for files or Redis. */
export interface TierRecord {
  /** See `encodeRecord`. */
  readonly bytes: Buffer;
  /** After so many ms nobody has a use for it. */
  readonly usefulMs: number;
}

export interface TierUsage {
  /** Undefined where it is not ours to count. */
  readonly objects: number | undefined;
  readonly bytes: number | undefined;
  readonly maxBytes: number | undefined;
  readonly evictions: number;
}

/**
 * Where a tier keeps its records. It answers later, and rejects when it cannot do what it is asked for. What is wrong for longer it
 * reports itself: once when it begins, and once when it is over.
 */
export interface TierBacking {
  readonly usage: TierUsage;
  /** Undefined: there is none. */
  read(address: TierAddress): Promise<Buffer | undefined>;
  write(address: TierAddress, record: TierRecord): Promise<void>;
  remove(address: TierAddress): Promise<void>;
  /**
   * Keeps a purge for whoever reads these records later, and tells others who do. By `uri` everything that lies under it is gone at once,
   * also what the purge spares: that costs hits.
   */
  purge(purge: Purge): Promise<void>;
  close(): Promise<void>;
}

/** What a backing tells of its own accord. */
export interface BackingEvents {
  /** A purge that somebody else has made; `isNew`: since this process began to listen. */
  readonly purged: (purge: Purge, isNew: boolean) => void;
  /** Whether memory has something under a key: what is in use there is not evicted first. */
  readonly isInMemory: (key: string) => boolean;
}
