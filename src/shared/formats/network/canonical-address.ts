import { isIP, SocketAddress } from 'node:net';

const MAPPED = '::ffff:';

/**
 * The one spelling of an IP address: RFC 5952 for IPv6, and dotted IPv4 for an IPv4-mapped address (RFC 4291 section 2.5.5.2).
 * Returns undefined if the text is not an address.
 */
export function canonicalAddress(text: string): string | undefined {
  // Dual-stack sockets report every IPv4 peer in this form.
  if (text.startsWith(MAPPED) && isIP(text.slice(MAPPED.length)) === 4) return text.slice(MAPPED.length);
  const version = isIP(text);
  if (version !== 6) return version === 4 ? text : undefined;
  const [withoutZone = ''] = text.split('%', 1);
  const { address } = new SocketAddress({ address: withoutZone, family: 'ipv6' });
  return withoutMapping(address);
}

/** A dual-stack socket reports `::ffff:10.0.0.1`, whereas backends, logs and hashes need `10.0.0.1`. */
export function withoutMapping(address: string): string {
  return address.startsWith(MAPPED) && address.includes('.') ? address.slice(MAPPED.length) : address;
}
