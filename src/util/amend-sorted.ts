import { toExactLength } from './collections.js';
import { type ListDifference, noteDifference } from './differences.js';
import type { MapChanges } from './versioned-map.js';

/** Each of them copies the list. */
const FEW = 8;

interface Amended<V> {
  readonly list: readonly V[];
  readonly removed: readonly V[];
}

/**
 * A list that is sorted by a key that its elements have alone, with some of them replaced, added or taken out (undefined).
 * Everything else is copied as it lies, without a look at it.
 */
export function amendSorted<V extends object | string>(
  list: readonly V[],
  changes: MapChanges<V>,
  keyOf: (element: V) => string,
): readonly V[] {
  const byKey = new Map(changes);
  if (byKey.size === 0) return list;
  const { list: amended, removed } = (byKey.size <= FEW ? amendOneByOne : merge)(list, byKey, keyOf);
  if (amended === list) return list;
  const added = [...byKey.values()].filter((element) => element !== undefined);
  noteDifference(list, amended, withoutCommon(removed, added));
  return amended;
}

function amendOneByOne<V extends object | string>(
  list: readonly V[],
  changes: ReadonlyMap<string, V | undefined>,
  keyOf: (element: V) => string,
): Amended<V> {
  const removed: V[] = [];
  let amended = list;
  for (const [key, element] of changes) {
    const place = placeOf(key, amended, keyOf);
    const before = amended[place];
    const isThere = before !== undefined && keyOf(before) === key;
    if (isThere) removed.push(before);
    // These copy the memory at once; `splice` on a copy takes six times as long.
    if (element !== undefined) amended = amended.toSpliced(place, Number(isThere), element);
    else if (isThere) amended = amended.toSpliced(place, 1);
  }
  return { list: amended, removed };
}

function merge<V extends object | string>(
  list: readonly V[],
  changes: ReadonlyMap<string, V | undefined>,
  keyOf: (element: V) => string,
): Amended<V> {
  const [merged, removed]: [V[], V[]] = [[], []];
  let next = 0;
  const copyUntil = (place: number): void => {
    for (const element of list.slice(next, place)) merged.push(element);
    next = place;
  };
  for (const [key, element] of [...changes].sort(([a], [b]) => (a < b ? -1 : 1))) {
    copyUntil(placeOf(key, list, keyOf, next));
    const before = list[next];
    if (before !== undefined && keyOf(before) === key) {
      removed.push(before);
      next++;
    }
    if (element !== undefined) merged.push(element);
  }
  copyUntil(list.length);
  return { list: toExactLength(merged), removed };
}

/** An element that was put in the place of itself is no difference. */
function withoutCommon<V>(removed: readonly V[], added: readonly V[]): ListDifference<V> {
  if (removed.length === 0 || added.length === 0) return { removed, added };
  const [gone, present] = [new Set(removed), new Set(added)];
  return {
    removed: removed.filter((element) => !present.has(element)),
    added: added.filter((element) => !gone.has(element)),
  };
}

/** The first place whose element is not before the key. */
function placeOf<V>(key: string, sorted: readonly V[], keyOf: (element: V) => string, from = 0): number {
  let [low, high] = [from, sorted.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    const element = sorted[middle];
    if (element !== undefined && keyOf(element) < key) low = middle + 1;
    else high = middle;
  }
  return low;
}
