import { addCount } from './collections.js';
import { listDifference } from './differences.js';

/** `withRepeatedKey` for successive versions of a long list. No element may be in the list twice. */
export class RepeatedKeys<V> {
  readonly #keyOf: (value: V) => string;
  readonly #counts = new Map<string, number>();
  #values: readonly V[] = [];

  constructor(keyOf: (value: V) => string) {
    this.#keyOf = keyOf;
  }

  of(values: readonly V[]): readonly V[] {
    const { removed, added } = listDifference(this.#values, values);
    this.#values = values;
    for (const value of added) addCount(this.#counts, this.#keyOf(value), 1);
    for (const value of removed) addCount(this.#counts, this.#keyOf(value), -1);
    if (this.#counts.size === values.length) return [];
    return values.filter((value) => this.#counts.get(this.#keyOf(value)) !== 1);
  }
}
