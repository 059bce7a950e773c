import type { CacheKey } from '../stores/cache-key.js';

/** The outcome of a fetch, for the requests that waited for it. */
export type FlightOutcome =
  /** The response is in the store. */
  | typeof STORED
  /** The stored response may replace the backend's error. */
  | typeof STALE
  /** The response cannot be shared, so each request fetches its own. */
  | typeof ALONE
  /** As `ALONE`, because the response is a stream that may never end. */
  | typeof ENDLESS
  /** The outcome is unknown, so another request must fetch. */
  | typeof FAILED
  /** The backend did not respond. Requests that have waited for long need not try again. */
  | typeof NO_RESPONSE;
export const STORED = 0;
export const STALE = 1;
export const ALONE = 2;
export const FAILED = 3;
export const NO_RESPONSE = 4;
export const ENDLESS = 5;

/** After this many consecutive failed fetches, the remaining requests stop waiting for the next one. */
export const MAX_FAILURES = 3;

/** Tracks which request fetches each key on behalf of the others. */
export interface FlightTable {
  /** Returns undefined if another thread is fetching the key. `ended` is then called when that fetch ends. */
  claim(key: CacheKey, ended: (outcome: FlightOutcome) => void): FlightClaim | undefined;
  /** This thread no longer needs the fetch for which `claim` has returned undefined. `ended` is still called. */
  leave?(key: CacheKey): void;
}

export interface FlightClaim {
  /** Another thread is waiting for this fetch. */
  readonly isAwaited: boolean;
  end(outcome: FlightOutcome): void;
}

/** The table for a thread that has no other threads to coordinate with. */
export const OWN_TABLE: FlightTable = {
  claim: () => OWN_CLAIM,
};

export const OWN_CLAIM: FlightClaim = {
  isAwaited: false,
  end: () => undefined,
};
