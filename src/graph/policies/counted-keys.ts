const NONE: readonly string[] = [];

/** Keys that somebody needs, each for as long as anybody does; the same set while none comes or goes. */
export class CountedKeys {
  readonly #counts = new Map<string, number>();
  #keys: ReadonlySet<string> | undefined;

  get size(): number {
    return this.#counts.size;
  }

  get keys(): ReadonlySet<string> {
    return (this.#keys ??= new Set(this.#counts.keys()));
  }

  /** What one of them needed before, and needs now. */
  exchange(before: readonly string[] = NONE, after: readonly string[] = NONE): void {
    if (before === after) return;
    for (const key of after) this.#count(key, 1);
    for (const key of before) this.#count(key, -1);
  }

  #count(key: string, amount: number): void {
    const known = this.#counts.get(key) ?? 0;
    if (known + amount > 0) this.#counts.set(key, known + amount);
    else this.#counts.delete(key);
    if (known === 0 || known + amount === 0) this.#keys = undefined;
  }
}
