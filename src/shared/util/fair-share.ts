/** A holder may have this many times what is still free. */
const FACTOR = 3;

/**
 * Whether one holder may have `held` of a common pool in which `free` would be left.
 *
 * The limit of each holder falls as the pool fills (dynamic thresholds, as in the buffers of network switches). One
 * holder alone gets three quarters of the pool, two get three sevenths each, and room always remains for a newcomer.
 */
export function isWithinFairShare(held: number, free: number): boolean {
  return held <= FACTOR * free;
}

/** How much more a holder of `held` may take while `free` is left. */
export function fairRoom(held: number, free: number): number {
  return (FACTOR * free - held) / (FACTOR + 1);
}
