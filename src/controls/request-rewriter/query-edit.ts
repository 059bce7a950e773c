/** Edits query parameters in place. Untouched parameters stay as they were sent. */
export class QueryEdit {
  readonly #parts: string[];

  /** @param query without `?` */
  constructor(query: string) {
    this.#parts = query === '' ? [] : query.split('&');
  }

  /** Leaves one parameter with this name, at the position of the first. */
  set(name: string, value: string): void {
    const at = this.#parts.findIndex((part) => nameOf(part) === name);
    const pair = `${encode(name)}=${encode(value)}`;
    if (at < 0) this.#parts.push(pair);
    else {
      this.delete(name);
      this.#parts.splice(at, 0, pair);
    }
  }

  append(name: string, value: string): void {
    this.#parts.push(`${encode(name)}=${encode(value)}`);
  }

  delete(name: string): void {
    const kept = this.#parts.filter((part) => nameOf(part) !== name);
    this.#parts.splice(0, Infinity, ...kept);
  }

  replace(name: string, search: string, replacement: string): void {
    for (const [at, part] of this.#parts.entries()) {
      if (nameOf(part) !== name) continue;
      const value = decode(part.slice(part.indexOf('=') + 1 || part.length));
      this.#parts[at] = `${encode(name)}=${encode(value.replaceAll(search, () => replacement))}`;
    }
  }

  toString(): string {
    return this.#parts.join('&');
  }
}

function nameOf(part: string): string {
  const equals = part.indexOf('=');
  return decode(equals < 0 ? part : part.slice(0, equals));
}

function encode(text: string): string {
  return encodeURIComponent(text.toWellFormed());
}

function decode(text: string): string {
  const spaced = text.replaceAll('+', ' ');
  try {
    return decodeURIComponent(spaced);
  } catch {
    // Invalid UTF-8 or an invalid escape is compared as it was sent.
    return spaced;
  }
}
