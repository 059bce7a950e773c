import { backendNameOf, type UpstreamEndpoint } from '../../../../shared/ir/upstream.js';

/**
 * `address:port`: the name of an endpoint in session persistence and metrics. IPv6 addresses get no brackets,
 * so it is not a URL authority.
 */
export function addressOf(endpoint: UpstreamEndpoint): string {
  return `${endpoint.address}:${endpoint.port}`;
}

/** The `Host` of a request that is addressed to the endpoint itself (RFC 3986 section 3.2.2). */
export function authorityOf({ address, port }: UpstreamEndpoint): string {
  return address.includes(':') ? `[${address}]:${port}` : `${address}:${port}`;
}

/**
 * Distinct names for the backends of a rule, from their upstream keys, for consistent hashing. They do not change with
 * the settings of a backend. A Service that is listed again gets the number of its occurrence.
 */
export function backendIdentities(upstreams: readonly (string | undefined)[]): readonly string[] {
  const names = upstreams.map((key, index) => (key === undefined ? `refusal ${index}` : backendNameOf(key)));
  return names.map((name, index) => {
    const earlier = names.slice(0, index).filter((other) => other === name).length;
    return earlier === 0 ? name : `${name} ${earlier}`;
  });
}

/** Compares by address and port, because each configuration revision creates new endpoint objects. */
export function isSameEndpoint(a: UpstreamEndpoint, b: UpstreamEndpoint): boolean {
  return a.port === b.port && a.address === b.address;
}
