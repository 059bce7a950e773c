import type { PurgeResult } from '../../shared/ir/purge-request.js';
import { messageOf } from '../../shared/util/errors.js';

/** A purge was carried out, but replicas that are down would not learn of it. */
export class UnrecordedPurgeError extends Error {
  /** Records the purge without repeating it. */
  readonly retry: () => Promise<PurgeResult>;

  constructor(cause: unknown, retry: () => Promise<PurgeResult>) {
    super(`purged, but failed to record that for replicas that are down: ${messageOf(cause)}`, { cause });
    this.retry = retry;
  }
}
