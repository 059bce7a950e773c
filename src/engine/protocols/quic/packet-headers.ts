/** The unencrypted parts of QUIC packets (RFC 9000 section 17). */

/** OpenSSL's connection IDs are 8 random bytes. These many identify one, and fit into a number. */
const ID_BYTES = 6;
/** In a long header: the length of the destination connection ID. */
const DESTINATION_AT = 5;
/** The first byte and the last byte of the version in an Initial packet of version 1, without the protected bits. */
const INITIAL = { first: 0xc0, version: 1 };

/** Any long header: the type bits mean something else in other versions. */
export function mayOpenConnection(datagram: Buffer): boolean {
  return ((datagram[0] ?? 0) & 0x80) !== 0;
}

/** In an Initial packet, the length of the token follows the version and both connection IDs. */
export function hasToken(datagram: Buffer): boolean {
  const sourceAt = sourceAtOf(datagram);
  const tokenAt = sourceAt + 1 + (datagram[sourceAt] ?? 0);
  const first = datagram[tokenAt] ?? 0;
  return (first & 0x3f) !== 0 || (first !== 0 && datagram[tokenAt + 1] !== 0);
}

/** The ID that an Initial packet of ours gives its connection. Undefined for other packets. */
export function announcedIdOf(datagram: Buffer): number | undefined {
  if (((datagram[0] ?? 0) & 0xf0) !== INITIAL.first || datagram[4] !== INITIAL.version) return undefined;
  return idAt(datagram, sourceAtOf(datagram) + 1);
}

/** The ID of the connection that a packet with a short header is for. */
export function destinationIdOf(datagram: Buffer): number | undefined {
  return idAt(datagram, 1);
}

function sourceAtOf(datagram: Buffer): number {
  return DESTINATION_AT + 1 + (datagram[DESTINATION_AT] ?? 0);
}

function idAt(datagram: Buffer, at: number): number | undefined {
  return at + ID_BYTES <= datagram.length ? datagram.readUIntBE(at, ID_BYTES) : undefined;
}
