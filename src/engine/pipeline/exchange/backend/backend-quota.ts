import { type RateRefusal, withLongestWait } from '../steps/rate-charges.js';
import { Slot } from '../slot.js';

/**
 * A rate limit that counts only requests that reach a backend. Its key was computed when the limit's step
 * ran.
 */
export interface BackendLimit {
  /** Returns the refusal that `take` would return now, and counts nothing. */
  peek(): RateRefusal | undefined;
  take(): RateRefusal | undefined;
  /** Records that the limit denies the request. Returns false in detect mode, where `peek` reports no refusal either. */
  refuses(): boolean;
}

/**
 * Decides once whether a request's rate limits allow it to reach a backend. The cache's background fetches
 * for that request share the decision.
 */
export class BackendQuota {
  /** Set once the request has been refused. */
  refusal: RateRefusal | undefined = undefined;
  #undecided: BackendLimit[] = [];

  add(limit: BackendLimit): void {
    this.#undecided.push(limit);
  }

  /**
   * Whether `charge` would refuse. Such a request should not start a fetch that other requests are collapsed
   * onto.
   */
  get isExhausted(): boolean {
    return this.refusal !== undefined || this.#undecided.some((limit) => limit.peek());
  }

  /**
   * Charges the request to its limits on the first call, and returns the refusal if there is one. If one
   * limit refuses it, the others are not charged.
   */
  charge(): RateRefusal | undefined {
    const limits = this.#undecided;
    this.#undecided = [];
    if (limits.length > 1) for (const limit of limits) this.#consider(limit, limit.peek());
    for (const limit of limits) if (!this.refusal) this.#consider(limit, limit.take());
    return this.refusal;
  }

  #consider(limit: BackendLimit, refusal: RateRefusal | undefined): void {
    if (this.refusal) this.refusal = withLongestWait(this.refusal, refusal);
    else if (refusal && limit.refuses()) this.refusal = refusal;
  }
}

/** The rate limits that count the request only if it causes a backend request. */
export const BACKEND_QUOTA = new Slot<BackendQuota>();
