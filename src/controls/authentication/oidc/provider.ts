import type { JWTPayload } from 'jose';
import type * as Client from 'openid-client';

import { toDecodable } from '../../../shared/formats/http/query-decoding.js';
import type { Revealed } from '../../../shared/util/revealed.js';
import type { ClientAuthMethod, OidcAuth } from './config.js';
import { messageOf } from '../../../shared/util/errors.js';
import { jose, RemoteKeys } from '../jwt/signing-keys.js';
import { isRecord } from '../../../shared/util/is-record.js';
import { claimText, exactClaimsOf, parseClaims } from '../jwt/claims.js';
import { ProviderFailure } from './provider-failure.js';
import { providerFetch, type ProviderServices } from './provider-fetch.js';

export interface ProviderOptions extends ProviderServices, Revealed<OidcAuth> {
  readonly onWarning: (problem: string) => void;
  /** In ms since 1970. */
  readonly now: () => number;
}

/** The values that tie a callback to the login that it completes. */
export interface LoginProof {
  readonly redirectUri: string;
  readonly state: string;
  readonly nonce: string;
  readonly verifier: string;
}

export interface Tokens {
  readonly idToken: string | undefined;
  readonly accessToken: string;
  readonly refreshToken: string | undefined;
  /** The access token's lifetime counts from here at the earliest. In ms since 1970. */
  readonly requestedAtMs: number;
  readonly lifetimeMs: number;
}

/** The claims of a verified logout token. It has at least one of `sid` and `sub`. */
export interface LogoutSubject {
  readonly sid: string | undefined;
  readonly sub: string | undefined;
  readonly jti: string;
}

interface Discovered {
  readonly client: typeof Client;
  readonly configuration: Client.Configuration;
}

/** A login repeats discovery after this long, so that users are not sent to a provider that is down. */
const LOGIN_MAX_AGE_MS = 5_000;
const TOKEN_MAX_AGE_MS = 3_600_000;
/** After a failure, the provider is not contacted for this long. */
const RETRY_MS = 1_000;
const DEFAULT_LIFETIME_SECONDS = 300;
const LOGOUT_EVENT = 'http://schemas.openid.net/event/backchannel-logout';
const LOGOUT_TOKEN_MAX_AGE_SECONDS = 600;

/** An OpenID provider. Every method rejects with a {@link ProviderFailure}. */
export class Provider {
  readonly #options: ProviderOptions;
  /** Only logout tokens need them: other tokens come directly from the provider. */
  readonly #keys: RemoteKeys;
  #discovery: Promise<Discovered> | undefined;
  #startedAtMs = 0;
  #hasFailed = false;

  constructor(options: ProviderOptions) {
    this.#options = options;
    this.#keys = new RemoteKeys({
      load: () => this.#loadKeys(),
      onFault: (problem) => {
        options.onWarning(`cannot fetch the provider's keys: ${problem}`);
      },
      now: options.now,
    });
  }

  loginUrl({ redirectUri, state, nonce, verifier }: LoginProof): Promise<string> {
    return this.#call(LOGIN_MAX_AGE_MS, async ({ client, configuration }) => {
      const parameters = {
        ...this.#options.authorizationParameters,
        redirect_uri: redirectUri,
        scope: this.#options.scopes.join(' '),
        state,
        nonce,
        code_challenge_method: 'S256',
        code_challenge: await client.calculatePKCECodeChallenge(verifier),
      };
      return client.buildAuthorizationUrl(configuration, parameters).href;
    });
  }

  /** `query` is that of the callback, with its `?`. */
  redeem(query: string, { redirectUri, state, nonce, verifier }: LoginProof): Promise<Tokens> {
    const checks = { expectedState: state, expectedNonce: nonce, pkceCodeVerifier: verifier };
    return this.#grant(({ client, configuration }) =>
      client.authorizationCodeGrant(configuration, new URL(redirectUri + toDecodable(query)), checks),
    );
  }

  refresh(refreshToken: string): Promise<Tokens> {
    return this.#grant(({ client, configuration }) => client.refreshTokenGrant(configuration, refreshToken));
  }

  /** Empty if the provider has no UserInfo endpoint. The library is not used, because it would round large numbers. */
  userInfo(accessToken: string, subject: string): Promise<JWTPayload> {
    return this.#call(TOKEN_MAX_AGE_MS, async ({ configuration }) => {
      const { userinfo_endpoint: endpoint } = configuration.serverMetadata();
      if (endpoint === undefined) return {};
      const text = await this.#get(endpoint, 'UserInfo', { authorization: `Bearer ${accessToken}` });
      // OpenID Connect Core section 5.3.2: the response is JSON or a JWT, and its subject must be that of the ID token.
      const claims = text.trimStart().startsWith('{') ? parseClaims(text) : exactClaimsOf(text);
      if (claimText(claims, 'sub') !== subject)
        throw new ProviderFailure(502, 'Its response is for another user.');
      return claims;
    });
  }

  /** Undefined if the provider has no end-session endpoint. */
  logoutUrl(): Promise<URL | undefined> {
    return this.#call(LOGIN_MAX_AGE_MS, ({ client, configuration }) =>
      configuration.serverMetadata().end_session_endpoint === undefined
        ? undefined
        : client.buildEndSessionUrl(configuration),
    );
  }

  /** OpenID Connect Back-Channel Logout section 2.6. */
  verifyLogoutToken(token: string): Promise<LogoutSubject> {
    const invalid = (problem: string): ProviderFailure =>
      new ProviderFailure(400, `The logout token is invalid: ${problem}.`);
    return this.#call(TOKEN_MAX_AGE_MS, async ({ configuration }) => {
      const { clientId, leewayMs } = this.#options;
      this.#keys.refresh();
      await jose()
        .jwtVerify(token, this.#keys.find, {
          issuer: configuration.serverMetadata().issuer,
          audience: clientId,
          clockTolerance: leewayMs / 1000,
          maxTokenAge: LOGOUT_TOKEN_MAX_AGE_SECONDS,
        })
        .catch((error: unknown) => {
          throw invalid(messageOf(error));
        });
      const claims = exactClaimsOf(token);
      const [sid, sub, jti = token] = ['sid', 'sub', 'jti'].map((name) => claimText(claims, name));
      const { events, nonce } = claims;
      if (!isRecord(events) || !(LOGOUT_EVENT in events) || nonce !== undefined)
        throw invalid('it must have the logout event and no nonce');
      if (sid === undefined && sub === undefined) throw invalid('it has neither sid nor sub');
      return { sid, sub, jti };
    });
  }

  #grant(request: (discovered: Discovered) => Promise<Client.TokenEndpointResponse>): Promise<Tokens> {
    return this.#call(TOKEN_MAX_AGE_MS, async (discovered) => {
      const requestedAtMs = this.#options.now();
      const response = await request(discovered).catch((error: unknown) => {
        const method = clientAuthMethodOf(this.#options, discovered.configuration.serverMetadata());
        throw ProviderFailure.of(error).withClientAuthMethod(method);
      });
      return {
        idToken: response.id_token,
        accessToken: response.access_token,
        refreshToken: response.refresh_token,
        requestedAtMs,
        lifetimeMs: (response.expires_in ?? DEFAULT_LIFETIME_SECONDS) * 1000,
      };
    });
  }

  #loadKeys(): Promise<string> {
    return this.#call(TOKEN_MAX_AGE_MS, ({ configuration }) => {
      const { jwks_uri: address } = configuration.serverMetadata();
      if (address === undefined) throw new ProviderFailure(502, 'The discovery document has no jwks_uri.');
      return this.#get(address, 'token', {});
    });
  }

  async #get(address: string, setting: 'token' | 'UserInfo', more: Record<string, string>): Promise<string> {
    const send = providerFetch(this.#options.origins, this.#options, setting);
    const headers = { accept: 'application/json, */*', ...more };
    const response = await send(address, { method: 'GET', headers, body: undefined });
    if (response.status !== 200)
      throw new ProviderFailure(502, `${address} returned status ${response.status}.`);
    return response.text();
  }

  async #call<T>(maxAgeMs: number, use: (discovered: Discovered) => T | Promise<T>): Promise<T> {
    const discovered = await this.#discover(maxAgeMs);
    try {
      return await use(discovered);
    } catch (error) {
      throw ProviderFailure.of(error);
    }
  }

  #discover(maxAgeMs: number): Promise<Discovered> {
    const nowMs = this.#options.now();
    if (this.#discovery && nowMs - this.#startedAtMs < (this.#hasFailed ? RETRY_MS : maxAgeMs))
      return this.#discovery;
    this.#startedAtMs = nowMs;
    this.#hasFailed = false;
    this.#discovery = discover(this.#options).catch((error: unknown) => {
      this.#hasFailed = true;
      throw ProviderFailure.ofDiscovery(error, this.#options.issuer, messageOf(error));
    });
    return this.#discovery;
  }
}

/** The library is loaded on first use, so that gateways without OIDC do not pay for it. */
async function discover(options: ProviderOptions): Promise<Discovered> {
  const { issuer, clientId, clientSecret, leewayMs, origins } = options;
  const client = await import('openid-client');
  const authenticate: Client.ClientAuth = (server, ...rest) => {
    const methods = {
      client_secret_basic: client.ClientSecretBasic,
      client_secret_post: client.ClientSecretPost,
      none: client.None,
    };
    methods[clientAuthMethodOf(options, server)](clientSecret)(server, ...rest);
  };
  const metadata = { [client.clockTolerance]: leewayMs / 1000 };
  const configuration = await client.discovery(new URL(issuer), clientId, metadata, authenticate, {
    [client.customFetch]: providerFetch(origins, options),
    // oxlint-disable-next-line typescript/no-deprecated -- the library marks it so that it stands out
    execute: issuer.startsWith('http:') ? [client.allowInsecureRequests] : [],
  });
  return { client, configuration };
}

function clientAuthMethodOf(
  { clientAuthMethod, clientSecret }: ProviderOptions,
  { token_endpoint_auth_methods_supported: supported = [] }: Client.ServerMetadata,
): ClientAuthMethod {
  if (clientAuthMethod !== undefined) return clientAuthMethod;
  if (clientSecret === undefined) return 'none';
  // Providers disagree on the encoding of Basic credentials, so the body is preferred.
  return supported.includes('client_secret_post') ? 'client_secret_post' : 'client_secret_basic';
}
