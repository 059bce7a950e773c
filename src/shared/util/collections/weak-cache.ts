/** Shares one value for each key, for as long as something else holds that value. */
export class WeakCache<V extends object> {
  readonly #values = new Map<string, WeakRef<V>>();
  readonly #collected = new FinalizationRegistry<string>((key) => {
    if (!this.#values.get(key)?.deref()) this.#values.delete(key);
  });

  get(key: string, create: (key: string) => V): V {
    const known = this.#values.get(key)?.deref();
    if (known) return known;
    const value = create(key);
    this.#values.set(key, new WeakRef(value));
    this.#collected.register(value, key);
    return value;
  }
}
