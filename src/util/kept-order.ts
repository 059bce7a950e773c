import { listDifference, type ListDifference, noteDifference } from './differences.js';

/**
 * Sorts one version of a list after the other. Comparing thousands of elements anew costs more than everything else
 * that has to be done for those that did not change, so what is new goes to its place among them. The result is the
 * same array while the elements are the same.
 */
export class KeptOrder<V extends object> {
  readonly #compare: (a: V, b: V) => number;
  #elements: readonly V[] = [];
  #sorted: readonly V[] = [];

  /** `compare` must tell any two elements of a list apart: their order in the list decides nothing. */
  constructor(compare: (a: V, b: V) => number) {
    this.#compare = compare;
  }

  /** No element may be in the list twice. */
  sort(elements: readonly V[]): readonly V[] {
    if (elements === this.#elements) return this.#sorted;
    const difference = listDifference(this.#elements, elements);
    const count = difference.removed.length + difference.added.length;
    this.#elements = elements;
    if (count === 0) return this.#sorted;
    // Each of them copies the list.
    const amended = count ** 2 <= elements.length ? this.#amend(difference) : undefined;
    if (amended) noteDifference(this.#sorted, amended, difference);
    return (this.#sorted = amended ?? elements.toSorted(this.#compare));
  }

  /** Undefined when an element is not where the comparison leads. */
  #amend({ removed, added }: ListDifference<V>): readonly V[] | undefined {
    const leaving = new Set(removed);
    let amended = this.#sorted;
    for (const element of added) {
      const place = this.#placeOf(element, amended);
      const before = amended[place];
      // Mostly an element comes in the place of another.
      const isSuccessor = before !== undefined && leaving.has(before) && this.#compare(before, element) === 0;
      if (isSuccessor) leaving.delete(before);
      amended = amended.toSpliced(place, Number(isSuccessor), element);
    }
    for (const element of leaving) {
      const place = this.#placeOf(element, amended);
      if (amended[place] !== element) return undefined;
      amended = amended.toSpliced(place, 1);
    }
    return amended;
  }

  /** The first place whose element is not before the one that is given. */
  #placeOf(element: V, sorted: readonly V[]): number {
    let [low, high] = [0, sorted.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      const other = sorted[middle];
      if (other && this.#compare(other, element) < 0) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
