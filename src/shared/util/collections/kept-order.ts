import { listDifference, type ListDifference, recordDifference } from './differences.js';
import { areFewSplices, firstIndex, spliceList, toArray, toList, type List } from './list.js';

/**
 * Sorts successive versions of a list. Sorting thousands of unchanged elements again would cost more than all
 * other work on them, so new elements are inserted at their positions. The result keeps its identity while
 * the elements do.
 */
export class KeptOrder<V extends object> {
  readonly #compare: (a: V, b: V) => number;
  #elements: List<V> = [];
  #sorted: List<V> = [];

  /** `compare` must be a total order, because the order of the input is ignored. */
  constructor(compare: (a: V, b: V) => number) {
    this.#compare = compare;
  }

  /** No element may be in the list twice. */
  sort(elements: List<V>): List<V> {
    if (elements === this.#elements) return this.#sorted;
    const difference = listDifference(this.#elements, elements);
    const count = difference.removed.length + difference.added.length;
    this.#elements = elements;
    if (count === 0) return this.#sorted;
    const updated = areFewSplices(count, elements) ? this.#update(difference) : undefined;
    if (updated) recordDifference(this.#sorted, updated, difference);
    return (this.#sorted = updated ?? toList(toArray(elements).toSorted(this.#compare)));
  }

  /** Returns undefined if an element is not at the position that the comparison predicts. */
  #update({ removed, added }: ListDifference<V>): List<V> | undefined {
    const leaving = new Set(removed);
    let updated = this.#sorted;
    for (const element of added) {
      const position = this.#positionOf(element, updated);
      const before = updated.at(position);
      // Usually a new element replaces another at the same position.
      const isSuccessor = before !== undefined && leaving.has(before) && this.#compare(before, element) === 0;
      if (isSuccessor) leaving.delete(before);
      updated = spliceList(updated, position, isSuccessor ? 1 : 0, element);
    }
    for (const element of leaving) {
      const position = this.#positionOf(element, updated);
      if (updated.at(position) !== element) return undefined;
      updated = spliceList(updated, position, 1);
    }
    return updated;
  }

  /** The first index whose element does not sort before the given one. */
  #positionOf(element: V, sorted: List<V>): number {
    return firstIndex(sorted, (other) => this.#compare(other, element) < 0);
  }
}
