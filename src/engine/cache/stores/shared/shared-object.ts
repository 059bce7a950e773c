import type { StoredResponse } from '../../stored-response.js';
import type { CacheKey } from '../cache-key.js';
import type { Placement, StoredObject } from '../cache-store.js';

export interface Description {
  readonly response: StoredResponse;
  readonly placement: Placement;
}

/** One thread's view of an object in a shared store. */
export class SharedObject implements StoredObject {
  readonly key: CacheKey;
  readonly response: StoredResponse;
  /** Changes from `either` to `disk` when this thread finds that the body has moved. It cannot move under a lease. */
  placement: Placement;
  readonly slot: number;
  /** The stamp of the slot when it was read. Any other stamp means that the object is gone. */
  readonly stamp: number;
  /** A view of the body, created by the first lease. */
  body: Buffer | undefined = undefined;
  isTransient = false;

  constructor(key: CacheKey, { response, placement }: Description, slot: number, stamp: number) {
    this.key = key;
    this.response = response;
    this.placement = placement;
    this.slot = slot;
    this.stamp = stamp;
  }
}
