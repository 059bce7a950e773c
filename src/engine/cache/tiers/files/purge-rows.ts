import type { Purge } from '../../stores/purge.js';

/** A purge in the file cannot be trusted, so neither can the objects that it may have covered. */
export class DamagedPurges extends Error {}

/** A row holds its purge twice: whole, and as target and time. */
export function rowOf(purge: Purge): readonly [meant: string, at: number, purge: string] {
  const { atMs, ...meant } = purge;
  return [JSON.stringify(meant), atMs, JSON.stringify(purge)];
}

/** @throws DamagedPurges if the two copies differ. */
export function purgeOf({ meant, at, purge: text }: Readonly<Record<string, unknown>>): Purge {
  try {
    // The comparison below shows that `rowOf` wrote it.
    const purge = JSON.parse(String(text)) as Purge;
    const [expected, expectedAt] = rowOf(purge);
    if (meant === expected && at === expectedAt) return purge;
  } catch {
    // Reported below.
  }
  throw new DamagedPurges('a stored purge is damaged');
}
