import type { Exchange, ResponseTap } from '../exchange.js';
import type { RequestHead } from '../message/heads.js';

/** The cache does not apply. */
export const PASS = 0;
/** The cache has set `exchange.tap`, and the request goes to the backend. */
export const FETCH = 1;
/**
 * The cache has taken over the request. It calls the `respond…` methods, `sendResponse` or `refuse`, or calls
 * `forward` after waiting.
 */
export const TAKEN = 2;
export type CacheVerdict = typeof PASS | typeof FETCH | typeof TAKEN;

/** The cache as the exchange sees it. It is consulted if the backend's policy is `proxycache`. */
export interface ResponseCache {
  /** Before the first attempt, after all request steps. May change `exchange.request` (add a condition). */
  admit(exchange: Exchange): CacheVerdict;
}

/** Makes background fetches for the cache (stale-while-revalidate). */
export interface BackgroundFetcher {
  /**
   * Sends `head` and an optional body to the backend of `like`, without a client. The tap observes the
   * response.
   */
  fetch(like: Exchange, head: RequestHead, tap: ResponseTap, body?: Buffer): void;
}
