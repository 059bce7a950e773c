import type { CachePolicy } from '../../../ir/cache-policy.js';
import type { Fields } from '../../exchange/message/fields.js';
import type { CacheResult } from '../cache-result.js';
import type { CacheStore, StoredObject } from '../stores/cache-store.js';

/** A stored response on its way to a client. */
export interface Hit extends CacheResult {
  readonly store: CacheStore;
  readonly stored: StoredObject;
  readonly policy: CachePolicy;
  /** What is left of the lifetime, in ms. */
  readonly remainingMs: number;
  /** The client's conditions and range, which may have been taken off the forwarded request. */
  readonly conditions: Fields;
  /** The request has no conditional headers. */
  readonly isUnconditional: boolean;
  /** The rule has compression settings. */
  readonly isNegotiated: boolean;
  readonly nowMs: number;
}
