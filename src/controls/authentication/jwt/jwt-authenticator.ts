import { hash } from 'node:crypto';
import type { JWTVerifyResult } from 'jose';
import { jose, KeysUnavailable, type SigningKeys } from './signing-keys.js';

import type { AuthExchange } from '../../../engine/pipeline/exchange/exchange.js';
import type { RequestHead } from '../../../engine/pipeline/exchange/message/heads.js';
import {
  type Authenticator,
  type Denial,
  denial,
  type Verdict,
} from '../../../engine/pipeline/exchange/authentication/authenticator.js';
import { quoted } from '../authenticator.js';
import { ExpiringMap } from '../../../shared/util/collections/bounded-map.js';
import { namesApplication } from '../../../shared/formats/credentials/claim-checks.js';
import { IdentityFields } from '../../../engine/pipeline/exchange/message/identity-fields.js';
import {
  headerOf,
  hiderOf,
  removeOtherTokens,
  removeToken,
  tokenAt,
  withoutParameter,
} from '../token-location.js';
import type { TokenLocation } from './config.js';
import {
  claimText,
  exactClaimsOf,
  identityOf,
  type ClaimRules,
  missingScopes,
  unmetRequirement,
  withoutUnverifiedEmail,
} from './claims.js';
import { lazy } from '../../../shared/util/lazy.js';
import { RecentTokens } from './recent-tokens.js';
import { TokenVerifier } from './token-verifier.js';

export interface TrustedIssuer {
  /** If undefined, any issuer is accepted. */
  readonly issuer: string | undefined;
  /** The token must name one of these audiences. If empty, it must have none, unless a required claim names the application. */
  readonly audiences: readonly string[];
  readonly keys: SigningKeys;
}

export interface JwtOptions extends TrustedIssuer, ClaimRules {
  readonly realm: string;
  readonly additionalIssuers?: readonly TrustedIssuer[] | undefined;
  readonly algorithms: readonly string[];
  readonly leewaySeconds: number;
  /** The first location that has a token is used. */
  readonly places: readonly TokenLocation[];
  readonly scopes: readonly string[];
  readonly forwardToken: boolean;
  readonly allowIdTokens?: boolean | undefined;
  /** In ms since 1970. */
  readonly now: () => number;
}

interface Issuer extends Pick<TrustedIssuer, 'issuer' | 'audiences'> {
  readonly verifier: TokenVerifier;
}

const recentTokens = lazy(() => new RecentTokens());

const MAX_REMEMBERED = 20_000;
/** In characters. */
const LONGEST_DIGEST = 44;
const LONGEST_KEY = 1_500;
/** For tokens that never expire. */
const LONGEST_MS = 3_600_000;

/**
 * Authenticates JSON Web Tokens (RFC 7519) as bearer tokens (RFC 6750). A valid token that is used again is cached
 * until it expires.
 */
export class JwtAuthenticator implements Authenticator {
  readonly identityFields: IdentityFields;
  readonly strip: ((request: RequestHead) => void) | undefined;
  readonly hideInUrl: ((url: string) => string) | undefined;
  readonly #options: JwtOptions;
  readonly #challenge: string;
  readonly #keySets: readonly SigningKeys[];
  readonly #issuer: Issuer;
  readonly #additionalIssuers: readonly Issuer[];
  readonly #verdicts = new ExpiringMap<Verdict>(MAX_REMEMBERED);
  #revision = 0;

  constructor(options: JwtOptions) {
    const { additionalIssuers = [], claimHeaders, forwardToken, places, realm } = options;
    this.#options = options;
    this.strip = forwardToken
      ? undefined
      : (request) => {
          for (const location of places)
            if (tokenAt(location, request) !== undefined) removeToken(location, request);
        };
    this.hideInUrl = hiderOf(places);
    this.#challenge = `Bearer realm=${quoted(realm)}`;
    this.identityFields = new IdentityFields(
      claimHeaders.map(({ header }) => header),
      places.flatMap((one) => headerOf(one) ?? []),
    );
    this.#issuer = withVerifier(options, options);
    this.#additionalIssuers = additionalIssuers.map((one) => withVerifier(one, options));
    this.#keySets = [...new Set([options, ...additionalIssuers].map(({ keys }) => keys))];
  }

  authenticate(exchange: AuthExchange): Verdict | Promise<Verdict> {
    const { request } = exchange;
    const { now, places } = this.#options;
    this.#refreshKeys();
    for (const location of places) {
      const token = tokenAt(location, request);
      if (token === undefined) continue;
      // The access log records the original path, which must not reveal the token.
      if (location.type === 'query') exchange.redactUrl((url) => withoutParameter(url, location.name));
      const key = keyOf(token);
      const finish = (verdict: Verdict): Verdict => {
        if (verdict.allowed && !exchange.closed)
          for (const place of places) removeOtherTokens(place, exchange.request, token);
        return verdict;
      };
      const verdict = this.#verdicts.get(key, now()) ?? this.#verify(token, key, location);
      return verdict instanceof Promise ? verdict.then(finish) : finish(verdict);
    }
    // RFC 6750 section 3.1: a request without a token gets no error code.
    return denial(401, 'the token is missing', this.#challenge);
  }

  close(): void {
    for (const keys of this.#keySets) keys.close?.();
  }

  #refreshKeys(): void {
    let revision = 0;
    for (const keys of this.#keySets) {
      keys.refresh();
      revision += keys.revision;
    }
    if (revision === this.#revision) return;
    this.#revision = revision;
    this.#verdicts.clear();
  }

  #verify(token: string, key: string, location: TokenLocation): Verdict | Promise<Verdict> {
    try {
      const issuer = this.#issuerOf(token);
      const judge = (result: JWTVerifyResult, isKept: boolean): Verdict => {
        this.#checkAudience(result, issuer);
        const verdict = this.#evaluate(token, result, location);
        if (isKept) this.#remember(key, verdict, result);
        return verdict;
      };
      const result = issuer.verifier.verifyAtOnce(token);
      // Keeping a token that is used only once would cost more than verifying it.
      if (result) return judge(result, recentTokens().repeats(token));
      return issuer.verifier
        .verify(token)
        .then((later) => judge(later, true))
        .catch((error: unknown) => this.#failure(error));
    } catch (error) {
      return this.#failure(error);
    }
  }

  /** The unverified `iss` only selects the keys, so one issuer cannot sign for another. */
  #issuerOf(token: string): Issuer {
    if (this.#additionalIssuers.length === 0) return this.#issuer;
    const { iss } = jose().decodeJwt(token);
    return this.#additionalIssuers.find((one) => one.issuer === iss) ?? this.#issuer;
  }

  /** RFC 7519 section 4.1.3: a recipient that does not identify itself with a value of `aud` must reject the token. */
  #checkAudience({ payload }: JWTVerifyResult, { audiences }: Issuer): void {
    if (
      payload.aud !== undefined &&
      audiences.length === 0 &&
      !namesApplication(this.#options.requiredClaims)
    )
      throw new (jose().errors.JWTClaimValidationFailed)('no audience is configured', payload, 'aud');
  }

  #remember(key: string, verdict: Verdict, { payload }: JWTVerifyResult): void {
    const { leewaySeconds, now } = this.#options;
    const expiresAt = ((payload.exp ?? Infinity) + leewaySeconds) * 1000;
    // If the keys changed meanwhile, either the new keys verified the token or the next request clears the cache.
    this.#verdicts.set(key, verdict, Math.min(expiresAt, now() + LONGEST_MS));
  }

  #failure(error: unknown): Denial {
    if (error instanceof KeysUnavailable) return denial(503, error.message);
    return this.#refusal(401, 'invalid_token', reasonOf(error));
  }

  #evaluate(token: string, result: JWTVerifyResult, location: TokenLocation): Verdict {
    if (this.#options.allowIdTokens !== true && isIdToken(result))
      return this.#refusal(401, 'invalid_token', 'the token is an ID token, not an access token');
    const claims = exactClaimsOf(token, result.payload);
    const { claimHeaders, requiredClaims, scopes, userClaim } = this.#options;
    if (missingScopes(claims, scopes).length > 0) {
      const wanted = `scope=${quoted(scopes.join(' '))}`;
      return this.#refusal(403, 'insufficient_scope', 'the token lacks a required scope', wanted);
    }
    const unmet = unmetRequirement(claims, requiredClaims);
    // RFC 6750 section 3 allows only printable ASCII in a description.
    if (unmet !== undefined) return this.#refusal(403, 'insufficient_scope', unmet.replace(/[^ -~]/g, '?'));
    const trusted = withoutUnverifiedEmail(claims, requiredClaims);
    const identity = identityOf(trusted, claimHeaders);
    const user = claimText(trusted, userClaim) ?? '';
    return {
      allowed: true,
      user,
      identity,
      principal: JSON.stringify(['token', claims.iss, user === '' ? hash('sha256', token) : user]),
      credentialHeader: headerOf(location),
      claim: (name) => claimText(trusted, name),
    };
  }

  #refusal(status: number, code: string, description: string, ...more: readonly string[]): Denial {
    const parts = [this.#challenge, `error="${code}"`, `error_description=${quoted(description)}`, ...more];
    return denial(status, description, parts.join(', '));
  }
}

function withVerifier(
  { issuer, audiences, keys }: TrustedIssuer,
  { algorithms, leewaySeconds, now }: JwtOptions,
): Issuer {
  const verifier = new TokenVerifier(keys, {
    algorithms: [...algorithms],
    clockTolerance: leewaySeconds,
    ...(audiences.length > 0 && { audience: [...audiences] }),
    ...(issuer !== undefined && { issuer }),
    get currentDate() {
      return new Date(now());
    },
  });
  return { issuer, audiences, verifier };
}

/**
 * An ID token has the client as its audience and proves a login, not access to an API (RFC 8725 section 3.12). Keycloak
 * and Cognito label their tokens. Otherwise, claims of a login mark one, unless it has the type or scopes of an access token.
 */
function isIdToken({ payload, protectedHeader }: JWTVerifyResult): boolean {
  const { typ, token_use: use } = payload;
  if (typ === 'ID' || use === 'id') return true;
  if (typ === 'Bearer' || use === 'access' || /^(application\/)?at\+jwt$/i.test(protectedHeader.typ ?? ''))
    return false;
  const has = (name: string): boolean => payload[name] !== undefined;
  return ['nonce', 'at_hash', 'c_hash'].some(has) && !['scope', 'scp'].some(has);
}

/**
 * A token is its own cache key, because hashing costs more than the rest of the lookup. Long tokens are hashed to save
 * memory, and very short ones so that they cannot be mistaken for a digest.
 */
function keyOf(token: string): string {
  return token.length > LONGEST_DIGEST && token.length <= LONGEST_KEY
    ? token
    : hash('sha256', token, 'base64');
}

/** Tells the client what is wrong, without revealing the expected value. */
function reasonOf(error: unknown): string {
  if (error instanceof jose().errors.JWTExpired) return 'the token has expired';
  if (error instanceof jose().errors.JWTClaimValidationFailed)
    return CLAIM_FAULTS.get(error.claim) ?? 'the token has an invalid claim';
  if (error instanceof jose().errors.JOSEAlgNotAllowed)
    return "the token's signature algorithm is not allowed";
  if (error instanceof jose().errors.JWKSNoMatchingKey) return 'the token is signed with an unknown key';
  if (error instanceof jose().errors.JWSSignatureVerificationFailed)
    return "the token's signature is invalid";
  return 'the token is malformed';
}

const CLAIM_FAULTS: ReadonlyMap<string, string> = new Map([
  ['iss', 'the token is from another issuer'],
  ['aud', 'the token is for another audience'],
  ['nbf', 'the token is not valid yet'],
]);
