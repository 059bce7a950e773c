/** Objects by their keys, with a memory of those that somebody has asked for: changes of all others concern nobody. */
export class AskedObjects<T> {
  readonly #all: ReadonlyMap<string, T>;
  readonly #asked = new Map<string, T | undefined>();

  constructor(all: ReadonlyMap<string, T>) {
    this.#all = all;
  }

  get(key: string): T | undefined {
    const object = this.#all.get(key);
    this.#asked.set(key, object);
    return object;
  }

  /** Whether whoever has asked would be told the same now. */
  areSameIn(all: ReadonlyMap<string, T>): boolean {
    if (all === this.#all) return true;
    for (const [key, object] of this.#asked) if (all.get(key) !== object) return false;
    return true;
  }
}
