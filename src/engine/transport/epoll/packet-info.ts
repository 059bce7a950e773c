/** The control message that names the local address of a datagram: `IP_PKTINFO` or `IPV6_PKTINFO` (RFC 3542 section 6). */
import { copyBytes } from '../copy-bytes.js';
import { ADDRESS_BYTES, decodeAddress, encodeAddress, familyOf } from './socket-addresses.js';
import { AF_INET, AF_INET6, CONTROL_BYTES, type SystemCalls } from './system-calls.js';

const LEVEL_AT = 8;
const TYPE_AT = 12;
/** `at` is the place of the address in the message, and `hostAt` its place in a `sockaddr`. */
const IPV4 = { family: AF_INET, level: 0, type: 8, length: 28, at: 20, hostAt: 4, bytes: 4 };
const IPV6 = { family: AF_INET6, level: 41, type: 50, length: 36, at: 16, hostAt: 8, bytes: 16 };

/** Nearly all datagrams of a host go to one address. */
const recent: { readonly control: Buffer; address: string | undefined } = {
  control: Buffer.alloc(CONTROL_BYTES),
  address: undefined,
};

/** Returns undefined if the datagram came without this message. */
export function decodePacketInfo(system: SystemCalls, control: Buffer): string | undefined {
  if (control.equals(recent.control)) return recent.address;
  const form = [IPV4, IPV6].find(
    ({ level, type }) => control.readInt32LE(LEVEL_AT) === level && control.readInt32LE(TYPE_AT) === type,
  );
  if (!form) return undefined;
  const encoded = Buffer.alloc(ADDRESS_BYTES);
  encoded.writeUInt16LE(form.family);
  copyBytes(control, encoded, form.hostAt, form.at, form.at + form.bytes);
  recent.control.set(control);
  return (recent.address = decodeAddress(system, encoded).address);
}

/** The message that sends a datagram from this address. The routing table still selects the interface. */
export function encodePacketInfo(system: SystemCalls, address: string): Buffer | undefined {
  const encoded = encodeAddress(system, { address, port: 0 });
  if (!encoded) return undefined;
  const form = familyOf(encoded) === AF_INET ? IPV4 : IPV6;
  const control = Buffer.alloc(form.length);
  control.writeUInt32LE(form.length);
  control.writeInt32LE(form.level, LEVEL_AT);
  control.writeInt32LE(form.type, TYPE_AT);
  copyBytes(encoded, control, form.at, form.hostAt, form.hostAt + form.bytes);
  return control;
}
