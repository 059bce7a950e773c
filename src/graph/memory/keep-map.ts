import { sameItems } from './memo.js';

/** The map before when the next one has the very same values: who depends on it need not look. */
export function keepMap<V>(
  before: ReadonlyMap<string, V>,
  after: ReadonlyMap<string, V>,
): ReadonlyMap<string, V> {
  if (before.size !== after.size) return after;
  for (const [key, value] of after) if (before.get(key) !== value) return after;
  return before;
}

/** The same for maps of lists, which are compared by their elements. */
export function keepLists<V>(
  before: ReadonlyMap<string, readonly V[]>,
  after: ReadonlyMap<string, readonly V[]>,
): ReadonlyMap<string, readonly V[]> {
  const kept = [...after].map(([key, list]) => {
    const known = before.get(key);
    return [key, known && sameItems(known, list) ? known : list] as const;
  });
  return keepMap(before, new Map(kept));
}
