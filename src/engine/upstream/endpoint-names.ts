import type { UpstreamEndpoint } from '../../shared/ir/upstream.js';

/** `address:port`: the name of an endpoint in session persistence and metrics. It is no valid authority for IPv6. */
export function addressOf(endpoint: UpstreamEndpoint): string {
  return `${endpoint.address}:${endpoint.port}`;
}

/** The `Host` of a request that is addressed to the endpoint itself (RFC 3986 section 3.2.2). */
export function authorityOf({ address, port }: UpstreamEndpoint): string {
  return address.includes(':') ? `[${address}]:${port}` : `${address}:${port}`;
}

/** The objects of an endpoint differ between revisions. */
export function isSameEndpoint(a: UpstreamEndpoint, b: UpstreamEndpoint): boolean {
  return a.port === b.port && a.address === b.address;
}
