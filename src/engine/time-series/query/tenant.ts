import type { CachePolicy } from '../../../shared/ir/cache-policy.js';
import type { Caller } from '../../exchange/client/caller.js';
import type { Exchange } from '../../exchange/exchange.js';
import type { Fields } from '../../exchange/message/fields.js';

const CREDENTIALS = ['authorization', 'cookie'];
const SCOPES = `origin x-scope-orgid thanos-tenant x-clickhouse-user x-clickhouse-key x-clickhouse-database
  x-clickhouse-format`.split(/\s+/);
const ANONYMOUS: Caller = { user: '', identity: [] };

/** Computes the part of a series key that determines which callers may see the data. */
export class Tenants {
  readonly #headers: readonly string[];
  /** Replaces the headers if all authenticated callers share the data. */
  readonly #sharedHeaders: readonly string[] | undefined;

  constructor({ keyHeaders, keyCookies = [], keyAuthenticated }: CachePolicy) {
    this.#headers = [...CREDENTIALS, ...SCOPES, ...keyHeaders];
    if (keyAuthenticated === 'shared')
      this.#sharedHeaders = [...(keyCookies.length > 0 ? ['cookie'] : []), ...SCOPES, ...keyHeaders];
  }

  /** `''` for an anonymous request. Undefined for an authenticated caller without a distinct identity. */
  of({ request: { fields }, caller = ANONYMOUS }: Exchange): string | undefined {
    const { identity, principal } = caller;
    const valuesOf = (names: readonly string[]): unknown => names.map((name) => fields.getAll(name));
    if (principal !== undefined && this.#sharedHeaders)
      return JSON.stringify([valuesOf(this.#sharedHeaders)]);
    const headers = this.#headers;
    if (principal === '' && identity.length === 0 && !CREDENTIALS.some((name) => fields.has(name)))
      return undefined;
    if (this.#needsPrincipal(caller, fields)) return JSON.stringify([valuesOf(headers), identity, principal]);
    if (identity.length === 0 && !headers.some((name) => fields.has(name))) return '';
    return JSON.stringify([valuesOf(headers), identity]);
  }

  /**
   * The principal is omitted if the credentials or user name are already in the key, which keeps stored series usable.
   */
  #needsPrincipal(
    { principal = '', credentialHeader = '', user, identity }: Caller,
    fields: Fields,
  ): boolean {
    const hasCredentials = this.#headers.includes(credentialHeader) && fields.has(credentialHeader);
    return (
      principal !== '' && !hasCredentials && !identity.some((text, index) => index % 2 === 1 && text === user)
    );
  }
}
