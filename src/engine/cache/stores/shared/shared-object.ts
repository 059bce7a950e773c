import type { StoredResponse } from '../../stored-response.js';
import type { CacheKey } from '../cache-key.js';
import type { StoredObject } from '../cache-store.js';

/** One thread's view of an object in a shared store. */
export class SharedObject implements StoredObject {
  readonly key: CacheKey;
  readonly response: StoredResponse;
  readonly slot: number;
  /** The stamp of the slot when it was read. Any other stamp means that the object is gone. */
  readonly stamp: number;
  /** A view of the body, created by the first lease. */
  body: Buffer | undefined = undefined;

  constructor(key: CacheKey, response: StoredResponse, slot: number, stamp: number) {
    this.key = key;
    this.response = response;
    this.slot = slot;
    this.stamp = stamp;
  }
}
