/** Classifies a request as anonymous or personal. Storing, serving and collapsing all read this one result. */
import { hash } from 'node:crypto';

import type { CachePolicy } from '../../../shared/ir/cache-policy.js';
import type { Caller } from '../../pipeline/exchange/client/caller.js';
import { isIdentified } from '../../pipeline/exchange/exchange-record.js';
import type { Exchange } from '../../pipeline/exchange/exchange.js';
import { hasOrHad, hiddenValuesOf } from '../keys/hidden-fields.js';
import { type CacheKey, cacheKeyOf } from '../stores/cache-key.js';
import type { HeaderValue } from '../../../shared/ir/http-filter.js';
import { fnv1a } from '../../../shared/util/hash.js';
import { anyNameTest, type NameTest } from '../../../shared/util/text/name-test.js';
import { cookieNameOf, cookiePairsOf } from '../../pipeline/exchange/message/cookies.js';
import type { Fields } from '../../pipeline/exchange/message/fields.js';
import { roleOf, selectsPart } from './known-headers.js';
import { identifies } from './tenants.js';

/**
 * By default, an authenticated caller stores and gets only responses that are marked as shared. `key.authenticated` moves the
 * caller to a key of its own, or to one for all authenticated callers, where no such mark is needed.
 */
export function hasOwnKey(caller: Caller | undefined, { keyAuthenticated }: CachePolicy): boolean {
  const principal = caller?.principal;
  if (principal === undefined) return false;
  return keyAuthenticated === 'shared' || (keyAuthenticated === 'per-user' && principal !== '');
}

/** The key for this caller, given the key for anonymous clients. */
export function privateKeyOf({ caller, request }: Exchange, key: CacheKey, policy: CachePolicy): CacheKey {
  if (!caller || !hasOwnKey(caller, policy)) return key;
  if (policy.keyAuthenticated === 'shared') return cacheKeyOf(`${key.text}u`);
  const { principal, identity, credentialHeader } = caller;
  // Credentials that only the backend checks may belong to different users of one device.
  const unchecked =
    credentialHeader === 'authorization'
      ? []
      : [...request.fields.getAll('authorization'), ...hiddenValuesOf(request.fields, 'authorization')];
  const user = hash('sha256', JSON.stringify([principal, identity, unchecked]), 'base64url');
  return cacheKeyOf(`${key.text}u${user}`);
}

/** A request's credentials, if its response is shared only with the backend's consent. `cookie` is under `RequirePublic`. */
export type Consent = 'authorization' | 'identity' | 'cookie';

/** These count even if a step has removed them, because it may have passed them on in another form. */
const CREDENTIAL_HEADERS =
  `api-key apikey proxy-authorization ssl-client-cert ssl-client-subject-dn x-access-token
  x-api-key x-auth-token x-forwarded-client-cert`.split(/\s+/);

/** What one policy says about cookies and headers. */
export class RequesterRules {
  readonly policy: CachePolicy;
  readonly #constants: readonly HeaderValue[];
  readonly #isIgnored: NameTest;
  readonly #isExcepted: NameTest | undefined;

  /** @param constants the headers that filters give every request. */
  constructor(policy: CachePolicy, constants: readonly HeaderValue[] = []) {
    const { requestHeaders, keyIgnoredHeaders = [], keyCookies = [], bypassExceptCookies = [] } = policy;
    this.policy = policy;
    this.#constants = [...constants, ...requestHeaders].map(({ name, value = '' }) => ({
      name: name.toLowerCase(),
      value,
    }));
    this.#isIgnored = anyNameTest(keyIgnoredHeaders);
    const isExcepted = anyNameTest(bypassExceptCookies);
    if (keyCookies.length + bypassExceptCookies.length > 0)
      this.#isExcepted = (name) => keyCookies.includes(name) || isExcepted(name);
  }

  hasUnkeyed(fields: Fields, name: string): boolean {
    return hasOrHad(fields, name) && !this.policy.keyHeaders.includes(name);
  }

  /** Whether the request has or had a cookie that is neither stripped, excepted nor in the key. */
  hasCookies(fields: Fields): boolean {
    if (!this.hasUnkeyed(fields, 'cookie')) return false;
    if (!this.#isExcepted) return true;
    const pairs = cookiePairsOf([...fields.getAll('cookie'), ...fields.removedValues('cookie')]);
    return !pairs.map(cookieNameOf).every(this.#isExcepted);
  }

  /** Whether a header is ignored, or has the same value for all requests with this key. */
  isHarmless({ caller, request }: Exchange, name: string): boolean {
    if (name === 'cookie' || this.policy.keyHeaders.includes(name) || this.#isIgnored(name)) return true;
    if (caller && hasOwnKey(caller, this.policy) && identifies(name, caller)) return true;
    return this.#isConstant(request.fields, name);
  }

  hasOnlyConstant(fields: Fields, name: string): boolean {
    return this.#isConstant(fields, name) && hiddenValuesOf(fields, name).length === 0;
  }

  #isConstant(fields: Fields, name: string): boolean {
    return this.#constants.some((one) => one.name === name && fields.isExactly(name, one.value));
  }
}

/** The sender of a request, as the request was received and as it is sent. Create it after `strip` has been applied. */
export class Requester {
  /** If set, the policy's lifetimes do not apply. */
  readonly consent: Consent | undefined;
  readonly isIdentified: boolean;
  /** The only `Authorization` is a constant of the configuration, which names no user. */
  readonly hasGatewayCredential: boolean = false;
  /** The header that certainly makes the request a user's. `authorization` also stands for a login at the gateway. */
  readonly credential: 'cookie' | 'authorization' | undefined;
  readonly #rules: RequesterRules;
  /** Undefined once the other headers have been read. A fresh hit does not need them. */
  #unread: Exchange | undefined;
  #header: string | undefined = undefined;
  #fragment = 0;
  #wantsPart = false;

  constructor(exchange: Exchange, rules: RequesterRules) {
    const [{ caller, request }, { policy }] = [exchange, rules];
    const isKeyed = hasOwnKey(caller, policy);
    const hasCookies = rules.hasCookies(request.fields);
    this.isIdentified = !isKeyed && isIdentified(exchange);
    if (hasCookies && policy.cookiesRequirePublic) this.consent = 'cookie';
    else if (this.isIdentified) this.consent = 'identity';
    else if (!isKeyed && rules.hasUnkeyed(request.fields, 'authorization')) {
      this.hasGatewayCredential = rules.hasOnlyConstant(request.fields, 'authorization');
      if (!this.hasGatewayCredential) this.consent = 'authorization';
    }
    if (hasCookies) this.credential = 'cookie';
    else if (this.consent ?? (isKeyed && policy.keyAuthenticated === 'shared'))
      this.credential = 'authorization';
    else this.#unread = exchange;
    this.#rules = rules;
  }

  get isPersonal(): boolean {
    return this.header !== undefined;
  }

  /** The header that makes the request personal. */
  get header(): string | undefined {
    this.readHeaders();
    return this.credential ?? this.#header;
  }

  /** A hash of the headers that select a part or a version of a page: negative for a part, and 0 without any. */
  get fragment(): number {
    this.readHeaders();
    return this.#wantsPart ? -this.#fragment : this.#fragment;
  }

  /** Call it before anything that can outlive the client, whose request is then reused. */
  readHeaders(): void {
    const exchange = this.#unread;
    if (!exchange) return;
    this.#unread = undefined;
    const { fields } = exchange.request;
    const counts = (name: string): boolean => !this.#rules.isHarmless(exchange, name);
    this.#header = CREDENTIAL_HEADERS.find((name) => fields.removedValues(name).length > 0 && counts(name));
    fields.forEach((name, value) => {
      const role = roleOf(name);
      if (role === 'fragment' && counts(name)) {
        this.#fragment += 1 + (fnv1a(`${name}:${value}`) >>> 0);
        this.#wantsPart ||= selectsPart(name);
      } else if (role === undefined && counts(name)) this.#header ??= name;
    });
  }
}
