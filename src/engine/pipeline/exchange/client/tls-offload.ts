import type { DownstreamContext } from '../contracts/downstream.js';

/**
 * Whether a request reached the load balancer over TLS. Plain HTTP on its port 443 has the same PROXY header, but names that
 * port in `Host`. So do some gRPC clients over TLS, so with `proxy_protocol_headers` the PROXY header alone decides.
 */
export function isOffloadedFor({ isTlsOffloaded, settings }: DownstreamContext, authority: string): boolean {
  return (
    isTlsOffloaded === true && (settings.proxyProtocolHeaders !== undefined || !authority.endsWith(':443'))
  );
}
