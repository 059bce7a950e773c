import { nearest } from './nearest.js';

export interface NearestKey {
  readonly key: string;
  /** It is in the same namespace and called differently. */
  readonly isNeighbour: boolean;
}

/** What was probably meant by a `namespace/name`: the name in another namespace, else a similar one in the same. */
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

/** The namespace with its slash, `''` for objects of the cluster, and the name. */
function split(key: string): readonly [string, string] {
  const start = key.indexOf('/') + 1;
  return [key.slice(0, start), key.slice(start)];
}
