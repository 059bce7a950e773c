/**
 * The storage of the object cache. The contract is one that a store shared by all workers can meet: only the
 * description is retained by reference, a body is written in runs and read as a whole under a lease, and a
 * found object may be gone the next moment.
 */
import type { StoredResponse } from '../stored-response.js';
import type { LowerTier } from '../tiers/lower-tier.js';
import type { CacheKey } from './cache-key.js';
import type { Purge } from './purge.js';

/**
 * A found object, with its store's private handle. Any other store treats it as gone. While nothing changes,
 * each lookup returns the same object with the same description.
 */
export interface StoredObject {
  /** Absent if the object does not come from a store. */
  readonly key?: CacheKey;
  readonly response: StoredResponse;
}

export interface CacheStore {
  /** Most bytes of a body; larger ones are never begun. */
  readonly maxObjectBytes: number;
  /** Every variant stored under a key, newest first. */
  lookup(key: CacheKey): readonly StoredObject[];
  /**
   * Starts storing a body. Undefined if there is no room for it. It cannot be looked up until the writer
   * commits.
   */
  begin(key: CacheKey, body: ExpectedBody): BodyWriter | undefined;
  /**
   * Replaces the description of an object and keeps its body. Returns undefined if the object is gone, or may
   * have been purged since the backend request was sent. It then stays unchanged, so that the purge finds it.
   */
  replace(old: StoredObject, next: StoredResponse, since: number): StoredObject | undefined;
  /** Removes one variant. */
  remove(object: StoredObject): void;
  /**
   * Removes the matching objects under any key. Resolves with their number once no thread can find them. A
   * purge by `uri` takes effect before the call returns.
   */
  purge(purge: Purge): Promise<number>;
  /**
   * Reports every stored object, in no particular order. It yields between batches, so objects that change
   * meanwhile may be missed or reported twice.
   */
  survey(notify: (entry: StoredEntry) => void): Promise<void>;
  /** Every variant of a URI, whatever its key. */
  variantsOf(uri: string): readonly StoredResponse[];
  /** Now, for what is fetched from now on: see {@link ExpectedBody.since}. */
  readonly moment: number;
  /** Whether a response requested at the given moment may have been purged since. */
  hasPurged(uri: string, since: number): boolean;
  /** The body, to be read until it is released; undefined when it is gone. A use, for eviction. */
  lease(object: StoredObject): Buffer | undefined;
  /** Gives back what `lease` gave. */
  release(object: StoredObject, body: Buffer): void;
  readonly statistics: StoreStatistics;
  /** What may have more than memory. */
  readonly below?: LowerTier;
}

/** What a survey says of an object. */
export interface StoredEntry {
  readonly uri: string;
  readonly namespace: string;
  readonly arrivedAtMs: number;
  /** All that it takes. */
  readonly bytes: number;
  /** How often it was leased; threads that count at the same moment may count as one. */
  readonly hits: number;
  /** Of a record of the time series cache. */
  readonly query?: string;
}

export interface ExpectedBody {
  /** Undefined when it is not known. */
  readonly length: number | undefined;
  /** The store's moment when its fetch began: it is not stored when it was purged since. */
  readonly since: number;
  /** With it, the store allocates no more than the object needs, so that it fits where one of the same size was evicted. */
  readonly description?: Omit<StoredResponse, 'length'>;
}

/** Exactly one of `commit` and `discard` ends it. */
export interface BodyWriter {
  /** Copies the bytes. False: they do not fit, and the writer is discarded. */
  write(bytes: Buffer): boolean;
  /** Makes the response visible; it replaces the same variant of its key. Undefined: it could not be stored. */
  commit(response: StoredResponse): StoredObject | undefined;
  discard(): void;
}

export interface StoreStatistics {
  readonly objects: number;
  /** Bytes in use, bodies being written and overhead included; never above the budget. */
  readonly bytes: number;
  readonly evictions: number;
}
