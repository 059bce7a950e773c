import { nearest } from './nearest.js';

export interface NearestKey {
  readonly key: string;
  /** The match is in the same namespace and has a different name. */
  readonly isNeighbour: boolean;
}

/**
 * Finds the key that was probably meant by a `namespace/name`: the same name in another namespace, or else a similar
 * name in the same one.
 */
export function nearestKey(wanted: string, keys: Iterable<string>): NearestKey | undefined {
  const [namespace, name] = split(wanted);
  const neighbours: string[] = [];
  for (const key of [...keys].sort()) {
    const [home, called] = split(key);
    if (called === name) return { key, isNeighbour: false };
    if (home === namespace) neighbours.push(called);
  }
  const similar = nearest(name, neighbours);
  return similar === undefined ? undefined : { key: `${namespace}${similar}`, isNeighbour: true };
}

/** Splits a key into the namespace with its slash (`''` for cluster-scoped objects) and the name. */
function split(key: string): readonly [string, string] {
  const start = key.indexOf('/') + 1;
  return [key.slice(0, start), key.slice(start)];
}
