import { listDifference, noteDifference } from '../../util/collections/differences.js';
import { sameItems } from './memo.js';
import { joinLists, type List } from '../../util/collections/list.js';

/** Lists one after the other as one, which is the same list while they are. No element may be in two of them. */
export class JoinedLists<V> {
  #lists: readonly List<V>[] = [];
  #joined: List<V> = [];

  of(lists: readonly List<V>[]): List<V> {
    const [before, joinedBefore] = [this.#lists, this.#joined];
    if (sameItems(before, lists)) return joinedBefore;
    const [first = [], ...others] = lists.filter((list) => list.length > 0);
    this.#lists = lists;
    this.#joined = others.length === 0 ? first : joinLists(lists);
    // Each is compared with its predecessor: changes in two of them would make everything between look changed.
    if (lists.length === before.length && others.length > 0) {
      const differences = lists.map((list, index) => listDifference(before[index] ?? [], list));
      noteDifference(joinedBefore, this.#joined, {
        removed: differences.flatMap(({ removed }) => removed),
        added: differences.flatMap(({ added }) => added),
      });
    }
    return this.#joined;
  }
}
