import { updateSorted } from '../../shared/util/collections/update-sorted.js';
import { Links } from '../../shared/util/collections/links.js';
import { shareStructure } from '../../shared/util/collections/share-structure.js';
import type { List } from '../../shared/util/collections/list.js';

interface Keyed {
  readonly key: string;
}

/**
 * Elements that several routes share, deduplicated, sorted by key, and kept while any route uses them.
 * Incremental updates avoid scanning thousands of routes for their common elements.
 */
export class SharedElements<V extends Keyed> {
  readonly #users = new Links();
  readonly #elements = new Map<string, V>();
  readonly #touched = new Map<string, V | undefined>();
  #sorted: List<V> = [];

  /**
   * Replaces the elements that a user needed with those that it needs now. The newest element of each key
   * wins.
   */
  exchange(user: string, before: readonly V[] = [], after: readonly V[] = []): void {
    if (before === after) return;
    for (const { key } of before) {
      this.#users.remove(key, user);
      if (!this.#touched.has(key)) this.#touched.set(key, undefined);
    }
    for (const element of after) {
      this.#users.add(element.key, user);
      this.#touched.set(element.key, element);
    }
  }

  /** An element that equals its predecessor keeps its identity. */
  settle(): List<V> {
    const changes = new Map<string, V | undefined>();
    for (const [key, newest] of this.#touched) {
      const before = this.#elements.get(key);
      const after = this.#users.has(key) ? shareStructure(before, newest ?? before) : undefined;
      if (after === before) continue;
      changes.set(key, after);
      if (after) this.#elements.set(key, after);
      else this.#elements.delete(key);
    }
    this.#touched.clear();
    return (this.#sorted = updateSorted(this.#sorted, changes, ({ key }) => key));
  }

  usersOf(key: string): Iterable<string> {
    return this.#users.of(key);
  }
}
