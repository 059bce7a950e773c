const UNSPECIFIED: ReadonlySet<string | undefined> = new Set(['0.0.0.0', '::', '::ffff:0.0.0.0']);

/** A socket that is bound to the unspecified address listens on all addresses, so each connection has its own local address. */
export function isUnspecified(address: string | undefined): boolean {
  return UNSPECIFIED.has(address);
}
