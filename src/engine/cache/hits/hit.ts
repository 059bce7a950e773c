import type { CachePolicy } from '../../../shared/ir/cache-policy.js';
import type { Fields } from '../../pipeline/exchange/message/fields.js';
import type { CacheResult } from '../cache-result.js';
import type { ServePermit } from '../sharing/serving-gate.js';
import type { CacheStore } from '../stores/cache-store.js';

/** How a request came by a stored response. */
export interface HitOutcome extends CacheResult {
  /** name, value, …: the headers of the backend's response that are only for this client, such as `Set-Cookie`. */
  readonly ownFields?: readonly string[] | undefined;
}

/** A stored response that is being served to a client. */
export interface Hit extends CacheResult {
  readonly store: CacheStore;
  readonly permit: ServePermit;
  readonly ownFields: readonly string[] | undefined;
  readonly policy: CachePolicy;
  readonly remainingMs: number;
  /** The client's conditional and Range headers, which may have been removed from the forwarded request. */
  readonly conditions: Fields;
  /** The request has no conditional headers. */
  readonly isUnconditional: boolean;
  /** The rule has compression settings. */
  readonly isNegotiated: boolean;
  readonly nowMs: number;
}
