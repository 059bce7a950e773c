import type { Fields } from '../../exchange/message/fields.js';

/** With more hyphens only the name itself and the one with underscores throughout are removed. */
const MOST_HYPHENS = 5;

/**
 * Request fields that only the gateway may fill in. Backends that read fields as CGI has them cannot tell `x_user` from
 * `x-user`, so every spelling is one name.
 */
export class IdentityFields {
  readonly #names: readonly string[];

  constructor(names: readonly string[]) {
    this.#names = [...new Set(names.flatMap((name) => spellingsOf(name.toLowerCase())))];
  }

  static joined(all: readonly IdentityFields[]): IdentityFields {
    return new IdentityFields(all.flatMap((fields) => fields.#names));
  }

  removeFrom(fields: Fields): void {
    for (const name of this.#names) fields.remove(name);
  }
}

function spellingsOf(name: string): readonly string[] {
  const [first = '', ...rest] = name.split(/[-_]/);
  if (rest.length > MOST_HYPHENS) return [name, name.replaceAll('-', '_')];
  return rest.reduce<readonly string[]>(
    (spellings, part) => spellings.flatMap((before) => [`${before}-${part}`, `${before}_${part}`]),
    [first],
  );
}

/**
 * A text as the value of a field: UTF-8 where it is not ASCII, as most backends read it. Undefined when it cannot be one:
 * with a line break in it, it would be another field.
 */
export function fieldValueOf(text: string): string | undefined {
  return /[\u0000-\u0008\u000a-\u001f\u007f]/.test(text)
    ? undefined
    : Buffer.from(text.trim(), 'utf8').toString('latin1');
}
