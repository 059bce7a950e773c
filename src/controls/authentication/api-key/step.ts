import { hash } from 'node:crypto';

import {
  type Admission,
  type Authenticator,
  denial,
  type Verdict,
} from '../../../engine/pipeline/exchange/authentication/authenticator.js';
import type { AuthExchange } from '../../../engine/pipeline/exchange/exchange.js';
import type { RequestHead } from '../../../engine/pipeline/exchange/message/heads.js';
import { IdentityFields } from '../../../engine/pipeline/exchange/message/identity-fields.js';
import type { Revealed } from '../../../shared/util/revealed.js';
import { type MethodStep, usersOf } from '../authenticator.js';
import type { TokenLocation } from '../jwt/config.js';
import { headerOf, hiderOf, removeToken, tokenAt } from '../token-location.js';
import { type ApiKeyAuth, KEY_HEADER, SCHEME, WITH_SCHEME } from './config.js';

/** RFC 9110 §15.5.2 requires a challenge with every 401. */
const MISSING = denial(401, 'the API key is missing', SCHEME);
const INVALID = denial(401, 'the API key is invalid', SCHEME);

/** Keys are looked up by their digests, so the time of a lookup reveals nothing about a key. */
class ApiKeyAuthenticator implements Authenticator {
  readonly identityFields: IdentityFields;
  readonly strip: ((request: RequestHead) => void) | undefined;
  readonly stripOwn: ((request: RequestHead) => void) | undefined;
  readonly hideInUrl: ((url: string) => string) | undefined;
  readonly #locations: readonly TokenLocation[];
  readonly #acceptsScheme: boolean;
  readonly #userHeader: string | undefined;
  readonly #callers = new Map<string, string>();

  constructor({ users, locations, userHeader, forwardCredentials }: Revealed<ApiKeyAuth>) {
    const direct = locations.filter((one) => one.type !== 'header' || one.prefix !== WITH_SCHEME.prefix);
    this.#acceptsScheme = direct.length < locations.length;
    // Clients send a key in `Authorization` or `Proxy-Authorization` with or without a scheme.
    this.#locations = direct.flatMap((location) =>
      location.type === 'header' && location.prefix === 'Bearer '
        ? [location, { ...location, prefix: WITH_SCHEME.prefix }, { ...location, prefix: '' }]
        : [location],
    );
    this.#userHeader = userHeader?.toLowerCase();
    for (const [caller, keys] of usersOf(users))
      for (const key of keys.split('\n')) this.#callers.set(digestOf(key), caller);
    this.identityFields = new IdentityFields(
      userHeader === undefined ? [] : [userHeader],
      locations.flatMap((one) => headerOf(one) ?? []),
    );
    this.hideInUrl = hiderOf(locations);
    const strip = (request: RequestHead): void => {
      this.#moveKey(request);
      for (const location of this.#locations)
        if (this.#isKeyAt(location, request)) removeToken(location, request);
    };
    this.strip = forwardCredentials ? undefined : strip;
    this.stripOwn = this.strip;
  }

  authenticate(exchange: AuthExchange): Verdict {
    if (this.hideInUrl) exchange.redactUrl(this.hideInUrl);
    this.#moveKey(exchange.request);
    for (const location of this.#locations) {
      const key = tokenAt(location, exchange.request);
      if (key === undefined) continue;
      const caller = this.#callers.get(digestOf(key));
      return caller === undefined ? INVALID : this.#admissionOf(caller, location);
    }
    return this.#acceptsScheme && tokenAt(WITH_SCHEME, exchange.request) !== undefined ? INVALID : MISSING;
  }

  /** Beside `X-API-Key`, `Authorization` is meant for the backend, even if it has the same key. */
  #moveKey(request: RequestHead): void {
    if (!this.#acceptsScheme || request.fields.has(KEY_HEADER)) return;
    const key = tokenAt(WITH_SCHEME, request);
    if (key === undefined || !this.#callers.has(digestOf(key))) return;
    removeToken(WITH_SCHEME, request);
    request.fields.set(KEY_HEADER, key);
  }

  /** `Authorization` may hold the credentials of another method or of the backend, which must stay. */
  #isKeyAt(location: TokenLocation, request: RequestHead): boolean {
    if (location.type === 'header' && location.name !== 'authorization') return true;
    const key = tokenAt(location, request);
    return key !== undefined && (location.type !== 'header' || this.#callers.has(digestOf(key)));
  }

  #admissionOf(user: string, location: TokenLocation): Admission {
    return {
      allowed: true,
      user,
      principal: `api-key ${user}`,
      credentialHeader: headerOf(location),
      // The name is a key of a Secret, so it is a valid header value.
      identity: this.#userHeader === undefined ? [] : [this.#userHeader, user],
    };
  }
}

function digestOf(key: string): string {
  return hash('sha256', key, 'base64');
}

export const apiKeyStep: MethodStep<ApiKeyAuth> = {
  isSelfContained: true,
  compile: (method) => new ApiKeyAuthenticator(method),
};
