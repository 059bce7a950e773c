import { shareStructure } from '../../../shared/util/collections/share-structure.js';

/**
 * Caches the result of one computation by key. An entry is kept while every pass uses it, and is evicted at
 * the end of a pass that did not. A pass mostly uses the same keys in the same order as the previous one, so
 * each entry links to its successor, and hardly any of thousands of entries needs a map lookup.
 */
export class GenerationCache<E extends object> {
  readonly #entries = new Map<string, Stamped<E>>();
  #pass = 1;
  #used = 0;
  #first: Stamped<E> | undefined;
  /** The entry used most recently in this pass. */
  #last: Stamped<E> | undefined;

  /** Returns the entry from the previous pass or this one, and marks it as used. */
  find(key: string): E | undefined {
    const expected = this.#last ? this.#last.next : this.#first;
    const isExpected = expected?.key === key && expected.pass !== FORGOTTEN;
    const stamped = isExpected ? expected : this.#entries.get(key);
    if (!stamped) return undefined;
    this.#touch(stamped);
    return stamped.entry;
  }

  set(key: string, entry: E): void {
    const stamped = this.#last?.key === key ? this.#last : this.#entries.get(key);
    if (stamped) {
      stamped.entry = entry;
      this.#touch(stamped);
      return;
    }
    const added = { key, entry, pass: NEVER };
    this.#entries.set(key, added);
    this.#touch(added);
  }

  endGeneration(): void {
    if (this.#used < this.#entries.size) {
      for (const [key, stamped] of this.#entries) {
        if (stamped.pass === this.#pass) continue;
        stamped.pass = FORGOTTEN;
        this.#entries.delete(key);
      }
    }
    this.#pass++;
    this.#used = 0;
    this.#last = undefined;
  }

  #touch(stamped: Stamped<E>): void {
    if (stamped === this.#last) return;
    if (this.#last) this.#last.next = stamped;
    else this.#first = stamped;
    this.#last = stamped;
    if (stamped.pass === this.#pass) return;
    stamped.pass = this.#pass;
    this.#used++;
  }
}

const NEVER = 0;
const FORGOTTEN = -1;

interface Stamped<E> {
  readonly key: string;
  entry: E;
  /** The pass that last used the entry. */
  pass: number;
  /** The entry that was used next. */
  next?: Stamped<E>;
}

/**
 * Memoises a computation that runs once per object and pass. While its inputs are identical (`===`), the
 * result is the same object. When it is recomputed, its unchanged parts are reused.
 */
export class Memo<T> {
  readonly #cache = new GenerationCache<Remembered<T>>();
  readonly #share: (before: T | undefined, after: T) => T;

  /**
   * `share` reuses the parts of a result that equal the previous ones. It is unnecessary if the parts are
   * cached anyway.
   */
  constructor(share: (before: T | undefined, after: T) => T = shareStructure) {
    this.#share = share;
  }

  get(key: string, inputs: readonly unknown[], compute: () => T): T {
    const known = this.#cache.find(key);
    if (known && sameItems(known.inputs, inputs)) return known.result;
    const result = this.#share(known?.result, compute());
    this.#cache.set(key, { inputs, result });
    return result;
  }

  endGeneration(): void {
    this.#cache.endGeneration();
  }
}

interface Remembered<T> {
  readonly inputs: readonly unknown[];
  readonly result: T;
}

/** Keeps the parts of a value that equal those of the pass before. */
export class StableValues<T extends object> {
  readonly #cache = new GenerationCache<T>();

  keep(key: string, value: T): T {
    const kept = shareStructure(this.#cache.find(key), value);
    this.#cache.set(key, kept);
    return kept;
  }

  endGeneration(): void {
    this.#cache.endGeneration();
  }
}

/** Whether two lists have identical elements at the same indexes. */
export function sameItems(a: readonly unknown[], b: readonly unknown[]): boolean {
  if (a.length !== b.length) return false;
  for (let index = 0; index < a.length; index++) if (a[index] !== b[index]) return false;
  return true;
}
