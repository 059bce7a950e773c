import { listDifference, recordDifference } from '../../../shared/util/collections/differences.js';
import { sameItems } from './memo.js';
import { joinLists, type List } from '../../../shared/util/collections/list.js';

/** Concatenates lists into one, which keeps its identity while they do. No element may be in two lists. */
export class JoinedLists<V> {
  #lists: readonly List<V>[] = [];
  #joined: List<V> = [];

  of(lists: readonly List<V>[]): List<V> {
    const [before, joinedBefore] = [this.#lists, this.#joined];
    if (sameItems(before, lists)) return joinedBefore;
    const [first = [], ...others] = lists.filter((list) => list.length > 0);
    this.#lists = lists;
    this.#joined = others.length === 0 ? first : joinLists(lists);
    // Each list is compared with its own predecessor. Otherwise changes in two lists would make everything
    // between them look changed.
    if (lists.length === before.length && others.length > 0) {
      const differences = lists.map((list, index) => listDifference(before[index] ?? [], list));
      recordDifference(joinedBefore, this.#joined, {
        removed: differences.flatMap(({ removed }) => removed),
        added: differences.flatMap(({ added }) => added),
      });
    }
    return this.#joined;
  }
}
