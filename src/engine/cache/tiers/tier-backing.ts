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
  /** The current failure with its cause; undefined while the tier is healthy. */
  readonly problem: string | undefined;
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
  /** A purge by another process. `mayBeInMemory`: it happened while this process was running. */
  readonly purged: (purge: Purge, mayBeInMemory: boolean) => void;
  /** Purges of other replicas were missed and cannot be recovered, so nothing in memory can be trusted. */
  readonly missedPurges?: () => void;
  /** Whether memory has something under a key: what is in use there is not evicted first. */
  readonly isInMemory: (key: string) => boolean;
}
