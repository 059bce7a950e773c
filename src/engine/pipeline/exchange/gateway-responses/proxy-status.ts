/**
 * `Proxy-Status` (RFC 9209) for the errors that the gateway generates. Anyone can read it, so it has the error type only:
 * no `next-hop` and no `details`, which would reveal internal addresses (§4).
 */
import type { ProxyError } from '../../../../shared/causes/cause.js';
import { proxyErrorOf, type RefusalId, statusOfCause } from '../../../../shared/causes/causes.js';

export const PROXY_STATUS = 'proxy-status';

/** The value of the header for a request that a codec refuses. */
export function proxyStatusOf(cause: RefusalId, status = statusOfCause(cause)): string {
  return withError(proxyErrorOf(cause, status));
}

export function withError(type: ProxyError): string {
  return `trickster-gateway; error=${type}`;
}
