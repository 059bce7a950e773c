import { removeEverySpelling, withHyphens } from './field-spellings.js';
import type { Fields } from './fields.js';

/**
 * Request headers that only the gateway may set. Backends that read headers as CGI variables cannot
 * distinguish `x_user` from `x-user`, so all spellings count as one name.
 */
export class IdentityFields {
  readonly #names: readonly string[];

  constructor(names: readonly string[]) {
    this.#names = [...new Set(names.map((name) => withHyphens(name.toLowerCase())))];
  }

  static joined(all: readonly IdentityFields[]): IdentityFields {
    return new IdentityFields(all.flatMap((fields) => fields.#names));
  }

  /** `name` is in lower case. */
  has(name: string): boolean {
    return this.#names.includes(withHyphens(name));
  }

  removeFrom(fields: Fields): void {
    for (const name of this.#names) removeEverySpelling(fields, name);
  }
}

/**
 * A text as a header value, in UTF-8. Returns undefined if the backend would read another text: a line break starts another
 * header, parsers strip surrounding white space, and a lone surrogate has no UTF-8 form.
 */
export function fieldValueOf(text: string): string | undefined {
  const isAltered =
    /[\u0000-\u0008\u000a-\u001f\u007f]/.test(text) || text !== text.trim() || !text.isWellFormed();
  return isAltered ? undefined : Buffer.from(text, 'utf8').toString('latin1');
}
