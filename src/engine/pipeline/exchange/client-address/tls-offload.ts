import type { DownstreamContext } from '../downstream/downstream.js';

/**
 * Whether a request reached the load balancer over TLS. Plain HTTP sent to its port 443 has the same PROXY
 * header, and is recognized by `:443` in `Host`. Some gRPC clients send `:443` over TLS too, so with
 * `proxy_protocol_headers` the PROXY header alone decides.
 */
export function isOffloadedFor({ isTlsOffloaded, settings }: DownstreamContext, authority: string): boolean {
  return (
    isTlsOffloaded === true && (settings.proxyProtocolHeaders !== undefined || !authority.endsWith(':443'))
  );
}
