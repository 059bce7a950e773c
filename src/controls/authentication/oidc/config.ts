import type { ServiceAddress } from '../../../shared/ir/access-control.js';
import type { SecretBytes } from '../../../shared/util/secret-bytes.js';
import type { RequiredClaim } from '../jwt/config.js';

declare module '../config.js' {
  interface AuthenticationMethodTypes {
    oidc: OidcAuth;
  }
}

/** Single sign-on with OpenID Connect. */
export interface OidcAuth {
  readonly type: 'oidc';
  readonly issuer: string;
  /** The only origins that the gateway calls. */
  readonly origins: readonly ProviderOrigin[];
  readonly clientId: string;
  /** A public client has none. */
  readonly clientSecret?: SecretBytes;
  /** If absent, it is chosen from the methods that the provider lists. */
  readonly clientAuthMethod?: ClientAuthMethod;
  readonly authorizationParameters?: Readonly<Record<string, string>>;
  readonly scopes: readonly string[];
  /** A path on the request's host, or an absolute URL. */
  readonly redirectUrl: string;
  readonly logoutPath: string;
  readonly backChannelLogoutPath?: string;
  /** Replaces the provider's end-session URL. */
  readonly logoutUrl?: string;
  readonly postLogoutUrl?: string;
  readonly cookieDomain?: string;
  readonly sessionLifetimeMs: number;
  readonly leewayMs: number;
  readonly requiredClaims: readonly RequiredClaim[];
  readonly claimHeaders: readonly { readonly claim: string; readonly header: string }[];
  readonly userClaim: string;
  readonly forwardAccessToken: boolean;
}

/** OpenID Connect Core section 9. */
export type ClientAuthMethod = 'client_secret_basic' | 'client_secret_post' | 'none';

/** Where the gateway connects for the URLs of one origin, such as `https://login.example.com`. */
export interface ProviderOrigin {
  readonly origin: string;
  readonly service: ServiceAddress;
}
