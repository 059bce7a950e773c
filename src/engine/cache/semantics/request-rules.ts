import { trimToVisible } from '../../../shared/formats/http/white-space.js';
import type { CachePolicy } from '../../../shared/ir/cache-policy.js';
import { TrustedProxies } from '../../pipeline/exchange/client-address/trusted-proxies.js';
import type { Exchange } from '../../pipeline/exchange/exchange.js';
import type { Fields } from '../../pipeline/exchange/message/fields.js';
import { anyNameTest, type NameTest } from '../../../shared/util/text/name-test.js';
import {
  lenientCookieNameOf,
  cookiePairsOf,
  recordStrippedCookies,
} from '../../pipeline/exchange/message/cookies.js';
import type { RequestHead } from '../../pipeline/exchange/message/heads.js';
import { signedHeadersOf } from '../../pipeline/exchange/message/request-signature.js';
import { cookieNamesOf, hasOrHad, loginCookieNamesOf, strippedCookieTest } from '../keys/hidden-fields.js';
import { parameterTest, withoutParameters } from '../keys/key-query.js';

/** Matches the requests that bypass the cache under a policy. */
export class Bypass {
  readonly #headers: readonly string[];
  readonly #isBypassCookie: NameTest | undefined;
  readonly #isListedCookie: NameTest;
  readonly #isStrippedCookie: NameTest | undefined;

  private constructor(policy: CachePolicy) {
    const { bypassHeaders = [], bypassCookies = [], bypassExceptCookies = [], stripCookies = [] } = policy;
    this.#headers = bypassHeaders;
    this.#isStrippedCookie = strippedCookieTest(policy);
    // The exceptions apply only to `*`, so that a session cookie that is listed by name always bypasses the cache.
    const isListed = anyNameTest(bypassCookies.filter((pattern) => pattern !== '*'));
    this.#isListedCookie = isListed;
    const isExcepted = anyNameTest([...bypassExceptCookies, ...stripCookies]);
    if (bypassCookies.includes('*')) this.#isBypassCookie = (name) => isListed(name) || !isExcepted(name);
    else this.#isBypassCookie = bypassCookies.length > 0 ? isListed : undefined;
  }

  /** Returns undefined if the policy has no bypass rules. */
  static of(policy: CachePolicy): Bypass | undefined {
    const { bypassHeaders = [], bypassCookies = [] } = policy;
    return bypassHeaders.length > 0 || bypassCookies.length > 0 ? new Bypass(policy) : undefined;
  }

  /** The rules hold for the request as it was received and as it is sent. */
  concerns(request: Fields): boolean {
    if (this.#headers.some((name) => hasOrHad(request, name))) return true;
    if (!this.#isBypassCookie || !hasOrHad(request, 'cookie')) return false;
    if (cookieNamesOf(request, this.#isStrippedCookie).map(trimToVisible).some(this.#isBypassCookie))
      return true;
    // Only `*` spares the gateway's own login cookies.
    return loginCookieNamesOf(request).some(this.#isListedCookie);
  }
}

/** Removes the query parameters and cookies in a policy's `strip`, so that they cannot shape a stored response. */
export class RequestStripper {
  readonly #isStrippedParameter: NameTest | undefined;
  readonly #isStrippedCookie: NameTest | undefined;

  private constructor(policy: CachePolicy) {
    const { stripQuery } = policy;
    this.#isStrippedParameter = stripQuery && parameterTest(stripQuery);
    this.#isStrippedCookie = strippedCookieTest(policy);
  }

  /** Returns undefined if the policy removes nothing. */
  static of(policy: CachePolicy): RequestStripper | undefined {
    return (policy.stripQuery ?? policy.stripCookies) && new RequestStripper(policy);
  }

  /** Returns false, and changes nothing, if the signature of the request covers a cookie that would be removed. */
  apply(request: RequestHead): boolean {
    if (!this.#stripCookies(request)) return false;
    const path = withoutParameters(request.path, this.#isStrippedParameter);
    if (path !== request.path) request.path = path;
    return true;
  }

  #stripCookies(request: RequestHead): boolean {
    const { fields } = request;
    const isStripped = this.#isStrippedCookie;
    if (!isStripped || !hasOrHad(fields, 'cookie')) return true;
    const isKept = (pair: string): boolean => !isStripped(lenientCookieNameOf(pair));
    const pairs = cookiePairsOf(fields.getAll('cookie'));
    const kept = pairs.filter(isKept);
    if (kept.length < pairs.length) {
      if (signedHeadersOf(request)?.includes('cookie') === true) return false;
      recordStrippedCookies(
        fields,
        pairs.filter((pair) => !isKept(pair)),
      );
      if (kept.length === 0) fields.remove('cookie');
      else fields.set('cookie', kept.join('; '));
    }
    // The policy declares these cookies irrelevant, so they do not count as hidden from the cache.
    const removed = fields.removedValues('cookie');
    if (removed.length > 0) fields.setRemovedValues('cookie', cookiePairsOf(removed).filter(isKept));
    return true;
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
