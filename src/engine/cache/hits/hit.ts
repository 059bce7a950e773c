import type { CachePolicy } from '../../../shared/ir/cache-policy.js';
import type { Fields } from '../../exchange/message/fields.js';
import type { CacheResult } from '../cache-result.js';
import type { CacheStore, StoredObject } from '../stores/cache-store.js';

/** A stored response that is being served to a client. */
export interface Hit extends CacheResult {
  readonly store: CacheStore;
  readonly stored: StoredObject;
  readonly policy: CachePolicy;
  /** The remaining lifetime, in ms. */
  readonly remainingMs: number;
  /** The client's conditional and Range headers, which may have been removed from the forwarded request. */
  readonly conditions: Fields;
  /** The request has no conditional headers. */
  readonly isUnconditional: boolean;
  /** The rule has compression settings. */
  readonly isNegotiated: boolean;
  readonly nowMs: number;
}
