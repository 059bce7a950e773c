const UNSPECIFIED: ReadonlySet<string | undefined> = new Set(['0.0.0.0', '::', '::ffff:0.0.0.0']);

/** Each connection of a socket that is bound to such an address has its own local address. */
export function isUnspecified(address: string | undefined): boolean {
  return UNSPECIFIED.has(address);
}
