import { listDifference, type ListDifference, noteDifference } from './differences.js';
import { areFewSplices, firstPlace, spliceList, toArray, toList, type List } from './list.js';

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
    const amended = areFewSplices(count, elements) ? this.#amend(difference) : undefined;
    if (amended) noteDifference(this.#sorted, amended, difference);
    return (this.#sorted = amended ?? toList(toArray(elements).toSorted(this.#compare)));
  }

  /** Returns undefined if an element is not at the position that the comparison predicts. */
  #amend({ removed, added }: ListDifference<V>): List<V> | undefined {
    const leaving = new Set(removed);
    let amended = this.#sorted;
    for (const element of added) {
      const place = this.#placeOf(element, amended);
      const before = amended.at(place);
      // Usually a new element replaces another at the same position.
      const isSuccessor = before !== undefined && leaving.has(before) && this.#compare(before, element) === 0;
      if (isSuccessor) leaving.delete(before);
      amended = spliceList(amended, place, isSuccessor ? 1 : 0, element);
    }
    for (const element of leaving) {
      const place = this.#placeOf(element, amended);
      if (amended.at(place) !== element) return undefined;
      amended = spliceList(amended, place, 1);
    }
    return amended;
  }

  /** The first index whose element does not sort before the given one. */
  #placeOf(element: V, sorted: List<V>): number {
    return firstPlace(sorted, (other) => this.#compare(other, element) < 0);
  }
}
