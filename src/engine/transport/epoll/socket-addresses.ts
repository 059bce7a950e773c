/** Converts between `sockaddr_in` or `sockaddr_in6` and addresses in Node's text form. */
import { AF_INET, AF_INET6, type SystemCalls } from './system-calls.js';

export interface SocketAddress {
  readonly address: string;
  readonly port: number;
}

/** Room for an address of either family. */
export const ADDRESS_BYTES = 28;
const PORT_AT = 2;
const IPV4_AT = 4;
const IPV6_AT = 8;
const MAPPED_AT = 20;
const SCOPE_AT = 24;

export function familyOf(encoded: Buffer): number {
  return encoded.readUInt16LE(0);
}

/** Returns undefined if the input is not a valid IP address and port. */
export function encodeAddress(system: SystemCalls, { address, port }: SocketAddress): Buffer | undefined {
  const [host = '', zone] = address.split('%');
  const family = host.includes(':') ? AF_INET6 : AF_INET;
  const bytes = system.parseHost(family, host);
  if (bytes === undefined || port !== (port & 0xffff)) return undefined;
  const encoded = Buffer.alloc(ADDRESS_BYTES);
  encoded.writeUInt16LE(family, 0);
  encoded.writeUInt16BE(port, PORT_AT);
  encoded.set(bytes, family === AF_INET ? IPV4_AT : IPV6_AT);
  if (zone !== undefined) encoded.writeUInt32LE(system.interfaceIndex(zone), SCOPE_AT);
  return encoded;
}

export function decodeAddress(system: SystemCalls, encoded: Buffer): SocketAddress {
  return { address: hostOf(system, encoded), port: encoded.readUInt16BE(PORT_AT) };
}

const requested = Buffer.alloc(ADDRESS_BYTES);

export function localAddressOf(system: SystemCalls, fd: number): SocketAddress | undefined {
  return system.localAddress(fd, requested) === 0 ? decodeAddress(system, requested) : undefined;
}

function hostOf(system: SystemCalls, encoded: Buffer): string {
  if (familyOf(encoded) === AF_INET) return dotted(encoded.readInt32BE(IPV4_AT));
  const isMapped =
    encoded.readInt32BE(IPV6_AT) === 0 &&
    encoded.readInt32BE(IPV6_AT + 4) === 0 &&
    encoded.readInt32BE(IPV6_AT + 8) === 0xffff;
  return isMapped ? `::ffff:${dotted(encoded.readInt32BE(MAPPED_AT))}` : system.formatHost(encoded);
}

/** A cache indexed by the last byte of the address. Behind a load balancer, the same few addresses recur. */
const recent = Array.from({ length: 256 }, () => ({ host: 0, text: '0.0.0.0' }));

function dotted(host: number): string {
  const known = recent[host & 0xff];
  if (known?.host === host) return known.text;
  const text = [host >>> 24, (host >> 16) & 0xff, (host >> 8) & 0xff, host & 0xff].join('.');
  recent[host & 0xff] = { host, text };
  return text;
}
