/** Tells a rewritten `Host` that is the same for all requests for a URL from one that may select a user or tenant. */
import type { StepExchange } from './exchange.js';

/** Only for steps that give every request for the URL this `Host`. */
export function setUrlDerivedAuthority(exchange: StepExchange, authority: string): void {
  exchange.request.authority = authority;
  exchange.urlDerivedAuthority = authority;
}

/** Whether the URL and the configuration determine the `Host` that the backend receives. */
export function hasUrlDerivedAuthority(exchange: StepExchange): boolean {
  return exchange.request.authority === (exchange.urlDerivedAuthority ?? exchange.originalAuthority);
}
