import type { CachePolicy } from '../../../ir/cache-policy.js';
import { TrustedProxies } from '../../exchange/client/trusted-proxies.js';
import type { Exchange } from '../../exchange/exchange.js';
import type { Fields } from '../../exchange/message/fields.js';
import { type NameTest, nameTest } from '../keys/name-test.js';
import { cookiesOf } from '../keys/request-cookies.js';

/** Finds the requests that a policy keeps away from the cache. */
export class Bypass {
  readonly #headers: readonly string[];
  readonly #cookies: readonly NameTest[];

  private constructor(headers: readonly string[], cookies: readonly string[]) {
    this.#headers = headers;
    this.#cookies = cookies.map(nameTest);
  }

  /** Undefined: there are none. */
  static of({ bypassHeaders = [], bypassCookies = [] }: CachePolicy): Bypass | undefined {
    const isAny = bypassHeaders.length > 0 || bypassCookies.length > 0;
    return isAny ? new Bypass(bypassHeaders, bypassCookies) : undefined;
  }

  concerns(request: Fields): boolean {
    if (this.#headers.some((name) => request.has(name))) return true;
    if (this.#cookies.length === 0 || !request.has('cookie')) return false;
    return cookiesOf(request).some(([name]) => this.#cookies.some((isMeant) => isMeant(name)));
  }
}

/** Finds the clients whose Cache-Control and Pragma do not count. */
export class ReloadRules {
  readonly #allowed: TrustedProxies;

  private constructor(allowed: readonly string[]) {
    this.#allowed = new TrustedProxies(allowed);
  }

  /** Undefined: those of all count. */
  static of({ reloadsFrom = 'all' }: CachePolicy): ReloadRules | undefined {
    return reloadsFrom === 'all' ? undefined : new ReloadRules(reloadsFrom);
  }

  ignores(exchange: Exchange): boolean {
    return !this.#allowed.has(exchange.client.address);
  }
}
