import { SecretBytes } from '../secret-bytes.js';

/** Different secrets have the same text, so a value that may hold one is not interned as a whole. */
const SECRET_TEXT = JSON.stringify(new SecretBytes(''));
/** The text of each value is retained too, so long values are not interned as a whole. Only their parts are. */
const LONGEST_TEXT = 4096;
const MAX_KEPT = 1024;

/**
 * Interns equal values, and equal parts of different values, because tens of thousands of rules mostly repeat
 * a few paths, backends and options. It is for immutable, JSON-like data whose identity has no meaning.
 *
 * Recent values are kept in two generations. A value that is seen again moves to the young one, and when that
 * is full, the old one is evicted. An eviction only costs memory.
 */
export class Interner {
  #young = new Map<string, object>();
  #old: ReadonlyMap<string, object> = new Map();

  of<T>(value: T): T;
  of(value: unknown): unknown {
    return typeof value === 'object' && value !== null ? this.#share(value) : value;
  }

  /** Interns the fields of an object that is itself unique. */
  parts<T extends object>(value: T): T;
  parts(value: object): object {
    return Object.fromEntries(Object.entries(value).map(([name, part]) => [name, this.of<unknown>(part)]));
  }

  #share(value: object): object {
    if (value instanceof SecretBytes) return value;
    const text = JSON.stringify(value);
    if (text.length > LONGEST_TEXT || text.includes(SECRET_TEXT)) return this.#withSharedParts(value);
    const known = this.#young.get(text);
    if (known) return known;
    const shared = this.#old.get(text) ?? this.#withSharedParts(value);
    this.#remember(text, shared);
    return shared;
  }

  #withSharedParts(value: object): object {
    // Mapping also trims arrays to their exact length, whereas an array that was pushed to has spare capacity.
    if (Array.isArray(value)) return value.map((item: unknown) => this.of(item));
    // A copy would lose the properties that are keyed by symbols.
    return Object.getOwnPropertySymbols(value).length > 0 ? value : this.parts(value);
  }

  #remember(text: string, value: object): void {
    if (this.#young.size >= MAX_KEPT) {
      this.#old = this.#young;
      this.#young = new Map();
    }
    this.#young.set(text, value);
  }
}
