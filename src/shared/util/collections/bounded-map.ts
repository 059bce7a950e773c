/** A map with a size limit. Setting a key makes it the newest, and a full map evicts the oldest. */
export class BoundedMap<V, K = string> extends Map<K, V> {
  readonly #capacity: number;
  /** A new iterator would skip all evicted entries again. This one is dropped when unused, because it retains old tables. */
  #oldest: Iterator<K, undefined> | undefined = undefined;

  constructor(capacity: number) {
    super();
    this.#capacity = capacity;
  }

  override set(key: K, value: V): this {
    this.delete(key);
    super.set(key, value);
    if (this.size <= this.#capacity) this.#oldest = undefined;
    else {
      const oldest = (this.#oldest ??= this.keys()).next();
      if (oldest.done !== true) this.delete(oldest.value);
    }
    return this;
  }

  /** Returns the value of the key, after adding `initial` if there is none. */
  getOrAdd(key: K, initial: V): V {
    const known = this.get(key);
    if (known === undefined) this.set(key, initial);
    return known ?? initial;
  }
}

/** A {@link BoundedMap} whose entries expire. The caller supplies the time. */
export class ExpiringMap<V> {
  readonly #entries: BoundedMap<{ readonly value: V; readonly until: number }>;

  constructor(capacity: number) {
    this.#entries = new BoundedMap(capacity);
  }

  get(key: string, now: number): V | undefined {
    const entry = this.#entries.get(key);
    if (entry === undefined) return undefined;
    if (entry.until > now) return entry.value;
    this.#entries.delete(key);
    return undefined;
  }

  set(key: string, value: V, until: number): void {
    this.#entries.set(key, { value, until });
  }

  delete(key: string): void {
    this.#entries.delete(key);
  }

  clear(): void {
    this.#entries.clear();
  }
}
