/** The members of each key. Most keys have only one, for which a Set would be wasteful. */
export class Links {
  readonly #members = new Map<string, string | Set<string>>();

  get size(): number {
    return this.#members.size;
  }

  add(key: string, member: string): void {
    const known = this.#members.get(key);
    if (known === undefined) this.#members.set(key, member);
    else if (typeof known !== 'string') known.add(member);
    else if (known !== member) this.#members.set(key, new Set([known, member]));
  }

  remove(key: string, member: string): void {
    const known = this.#members.get(key);
    const isLast = typeof known === 'object' ? known.delete(member) && known.size === 0 : known === member;
    if (isLast) this.#members.delete(key);
  }

  has(key: string): boolean {
    return this.#members.has(key);
  }

  of(key: string): Iterable<string> {
    const known = this.#members.get(key);
    return typeof known === 'string' ? [known] : (known ?? []);
  }
}
