import type * as Client from 'openid-client';

import { messageOf } from '../../../shared/util/errors.js';
import type { ProviderOrigin } from './config.js';
import { ProviderFailure } from './provider-failure.js';
import { providerFetch, type ProviderServices } from './provider-fetch.js';

export interface ProviderOptions extends ProviderServices {
  readonly issuer: string;
  readonly clientId: string;
  readonly clientSecret: string;
  readonly origins: readonly ProviderOrigin[];
  readonly scopes: readonly string[];
  readonly leewayMs: number;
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
  readonly lifetimeMs: number;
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

/** An OpenID provider. Every method rejects with a {@link ProviderFailure}. */
export class Provider {
  readonly #options: ProviderOptions;
  #discovery: Promise<Discovered> | undefined;
  #startedAtMs = 0;
  #hasFailed = false;

  constructor(options: ProviderOptions) {
    this.#options = options;
  }

  loginUrl({ redirectUri, state, nonce, verifier }: LoginProof): Promise<string> {
    return this.#call(LOGIN_MAX_AGE_MS, async ({ client, configuration }) => {
      const parameters = {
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
    return this.#call(TOKEN_MAX_AGE_MS, async ({ client, configuration }) =>
      tokensOf(await client.authorizationCodeGrant(configuration, new URL(redirectUri + query), checks)),
    );
  }

  refresh(refreshToken: string): Promise<Tokens> {
    return this.#call(TOKEN_MAX_AGE_MS, async ({ client, configuration }) =>
      tokensOf(await client.refreshTokenGrant(configuration, refreshToken)),
    );
  }

  /** Undefined if the provider has no end-session endpoint. */
  logoutUrl(parameters: Record<string, string>): Promise<string | undefined> {
    return this.#call(LOGIN_MAX_AGE_MS, ({ client, configuration }) =>
      configuration.serverMetadata().end_session_endpoint === undefined
        ? undefined
        : client.buildEndSessionUrl(configuration, parameters).href,
    );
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
    // Providers disagree on the encoding of Basic credentials, so the body is preferred.
    const hasPost = server.token_endpoint_auth_methods_supported?.includes('client_secret_post') ?? false;
    (hasPost ? client.ClientSecretPost : client.ClientSecretBasic)(clientSecret)(server, ...rest);
  };
  const metadata = { [client.clockTolerance]: leewayMs / 1000 };
  const configuration = await client.discovery(new URL(issuer), clientId, metadata, authenticate, {
    [client.customFetch]: providerFetch(origins, options),
    // oxlint-disable-next-line typescript/no-deprecated -- the library marks it so that it stands out
    execute: issuer.startsWith('http:') ? [client.allowInsecureRequests] : [],
  });
  return { client, configuration };
}

function tokensOf(response: Client.TokenEndpointResponse): Tokens {
  return {
    idToken: response.id_token,
    accessToken: response.access_token,
    refreshToken: response.refresh_token,
    lifetimeMs: (response.expires_in ?? DEFAULT_LIFETIME_SECONDS) * 1000,
  };
}
