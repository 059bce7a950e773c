import { removeEverySpelling } from './field-spellings.js';
import type { Fields } from './fields.js';
import { canonicalName } from '../../../../shared/formats/http/header-names.js';

export const CREDENTIAL_HEADERS: readonly string[] = ['authorization', 'cookie'];

/** Request headers that only the gateway may set. All spellings count as one name. */
export class IdentityFields {
  /** In lower case, with hyphens. */
  readonly names: readonly string[];
  readonly #credentials: readonly string[];
  readonly #returned: readonly string[];

  /**
   * @param credentials the headers of the client that the authenticator has to verify, besides the standard ones.
   * @param returned the headers that an authentication service returns.
   */
  constructor(
    names: readonly string[],
    credentials: readonly string[] = [],
    returned: readonly string[] = [],
  ) {
    this.names = [...new Set(names.map(canonicalName))];
    this.#credentials = credentials.map(canonicalName);
    this.#returned = returned.map(canonicalName);
  }

  static joined(all: readonly IdentityFields[]): IdentityFields {
    return new IdentityFields(
      all.flatMap(({ names }) => names),
      all.flatMap((fields) => fields.#credentials),
      all
        .flatMap((fields) => fields.#returned)
        .filter((name) => all.filter((one) => one.has(name)).length === 1),
    );
  }

  /**
   * Whether exactly one authenticator sets this header, from the response of its authentication service. As
   * in nginx, that service receives the client's value.
   */
  isReturned(name: string): boolean {
    return this.#returned.includes(name);
  }

  /**
   * Whether the header carries credentials, so that the client's value must be kept until the authenticator
   * has run.
   */
  isCredential(name: string): boolean {
    return CREDENTIAL_HEADERS.includes(name) || this.#credentials.includes(canonicalName(name));
  }

  /** Whether this is an identity header. `name` must be in lower case. */
  has(name: string): boolean {
    return this.names.includes(canonicalName(name));
  }

  removeFrom(fields: Fields): void {
    for (const name of this.names) removeEverySpelling(fields, name);
  }
}

/**
 * Encodes text as a UTF-8 header value. Returns undefined if the backend would read something else: a line
 * break starts another header, parsers strip surrounding white space, and a lone surrogate has no UTF-8 form.
 */
export function fieldValueOf(text: string): string | undefined {
  const isAltered =
    /[\u0000-\u0008\u000a-\u001f\u007f]/.test(text) || text !== text.trim() || !text.isWellFormed();
  return isAltered ? undefined : Buffer.from(text, 'utf8').toString('latin1');
}
