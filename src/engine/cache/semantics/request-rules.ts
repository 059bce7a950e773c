import type { CachePolicy } from '../../../shared/ir/cache-policy.js';
import { TrustedProxies } from '../../exchange/client/trusted-proxies.js';
import type { Exchange } from '../../exchange/exchange.js';
import { cookiesOf } from '../../exchange/message/cookies.js';
import type { Fields } from '../../exchange/message/fields.js';
import { type NameTest, nameTest } from '../keys/name-test.js';

/** Matches the requests that bypass the cache under a policy. */
export class Bypass {
  readonly #headers: readonly string[];
  readonly #cookies: readonly NameTest[];

  private constructor(headers: readonly string[], cookies: readonly string[]) {
    this.#headers = headers;
    this.#cookies = cookies.map(nameTest);
  }

  /** Returns undefined if the policy has no bypass rules. */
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

/** Matches the clients whose Cache-Control and Pragma headers are ignored. */
export class ReloadRules {
  readonly #allowed: TrustedProxies;

  private constructor(allowed: readonly string[]) {
    this.#allowed = new TrustedProxies(allowed);
  }

  /** Returns undefined if the headers of all clients apply. */
  static of({ reloadsFrom = 'all' }: CachePolicy): ReloadRules | undefined {
    return reloadsFrom === 'all' ? undefined : new ReloadRules(reloadsFrom);
  }

  ignores(exchange: Exchange): boolean {
    return !this.#allowed.has(exchange.client.address);
  }
}
