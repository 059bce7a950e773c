/**
 * Distinguishes a rewritten `Host` that is the same for all requests for a URL from one that may select a
 * user or tenant. The cache key must include the second kind.
 */
import type { StepExchange } from './exchange.js';
import { Slot } from './slot.js';

/**
 * A rewritten `Host` that depends only on the configuration and the URL. Any other rewritten `Host` becomes part of
 * the cache key.
 */
export const URL_DERIVED_AUTHORITY = new Slot<string>();

/** Rewrites `Host`. Use it only in steps that set the same value for every request for the URL. */
export function setUrlDerivedAuthority(exchange: StepExchange, authority: string): void {
  exchange.request.authority = authority;
  URL_DERIVED_AUTHORITY.set(exchange, authority);
}

/** Whether the URL and the configuration determine the `Host` that the backend receives. */
export function hasUrlDerivedAuthority(exchange: StepExchange): boolean {
  return exchange.request.authority === (URL_DERIVED_AUTHORITY.get(exchange) ?? exchange.originalAuthority);
}
