/** The limit for the total length of all keys in one memo. */
const MAX_CHARACTERS = 2 * 1024 * 1024;

/** Remembers what was computed from recurring texts. It is emptied when it has too many keys, or too long ones. */
export class TextMemo<T> {
  readonly #maxEntries: number;
  readonly #values = new Map<string, T>();
  #characters = 0;

  constructor(maxEntries: number) {
    this.#maxEntries = maxEntries;
  }

  has(text: string): boolean {
    return this.#values.has(text);
  }

  get(text: string, compute: (text: string) => T): T {
    const known = this.#values.get(text);
    if (known !== undefined) return known;
    if (this.#values.size >= this.#maxEntries || this.#characters > MAX_CHARACTERS) {
      this.#values.clear();
      this.#characters = 0;
    }
    const value = compute(text);
    this.#values.set(text, value);
    this.#characters += text.length;
    return value;
  }
}
