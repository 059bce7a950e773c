import type { Exchange } from '../exchange.js';
import type { Fields } from '../message/fields.js';
import type { RequestHead, ResponseHead } from '../message/heads.js';
import type { BodyChunk } from '../body/body-chunk.js';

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

/** The response goes on to the client. */
export const RELAY = 0;
/**
 * The response is for the tap alone (a 304 to its own conditional request). The tap responds to the client
 * through the exchange's `respond…` methods, at the earliest within `onHead`.
 */
export const SWALLOW = 1;
export type TapVerdict = typeof RELAY | typeof SWALLOW;

/** Observes a backend's response. Exactly one of `onEnd` and `onAbort` is called last. */
export interface ResponseTap {
  /**
   * Receives the backend's head, without hop-by-hop headers and before the response steps. It may change the
   * head.
   */
  onHead(exchange: Exchange, head: ResponseHead): TapVerdict;
  /** Must copy what it keeps. Never delays. `chunk.last` is followed by `onEnd`. */
  onData(chunk: BodyChunk): void;
  /** The response is complete. */
  onEnd(trailers: Fields | undefined): void;
  /** No (complete) response: connect failures, timeouts, truncation, refusals. */
  onAbort(): void;
  /**
   * No attempt produced a response head, and the gateway is about to respond with `status`. Returns true if
   * the tap has responded to the client itself (stale-if-error). `onAbort` is called afterwards.
   */
  onFailure(exchange: Exchange, status: number): boolean;
  /** Called when the client disconnects. Returns true to continue the fetch for the store. */
  wantsRest(): boolean;
}

/** Makes background fetches for the cache (stale-while-revalidate). */
export interface BackgroundFetcher {
  /**
   * Sends `head` and an optional body to the backend of `like`, without a client. The tap observes the
   * response.
   */
  fetch(like: Exchange, head: RequestHead, tap: ResponseTap, body?: Buffer): void;
}
