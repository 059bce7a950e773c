const NONE: ReadonlySet<never> = new Set();

/** Groups objects by an attribute that several of them share. */
export class ObjectSets<T> {
  readonly #sets = new Map<string, Set<T>>();

  get(name: string): ReadonlySet<T> {
    return this.#sets.get(name) ?? NONE;
  }

  add(name: string, object: T): void {
    const set = this.#sets.get(name);
    if (set) set.add(object);
    else this.#sets.set(name, new Set([object]));
  }

  delete(name: string, object: T): void {
    const set = this.#sets.get(name);
    set?.delete(object);
    if (set?.size === 0) this.#sets.delete(name);
  }
}
