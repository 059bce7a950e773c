import type { TricksterTrafficPolicy } from '../../../../apis/policy/traffic/trickster-traffic-policy.js';
import type { SecretBytes } from '../../../../util/secret-bytes.js';
import type { ServiceSettings } from '../service-address.js';

export type AuthenticationSpec = NonNullable<TricksterTrafficPolicy['spec']['authentication']>;
type Given<AuthenticationMethod extends keyof AuthenticationSpec> = NonNullable<
  AuthenticationSpec[AuthenticationMethod]
>;

/**
 * The authentication required of clients, with all references resolved. Omitted fields have their defaults.
 */
export interface AuthenticationSettings extends Pick<AuthenticationSpec, 'satisfy' | 'exceptPaths'> {
  readonly clientCertificate?: ClientCertificateSettings;
  readonly jwt?: JwtSettings;
  readonly basic?: BasicSettings;
  readonly digest?: DigestSettings;
  readonly oidc?: OidcSettings;
  readonly service?: AuthServiceSettings;
}

export interface BasicSettings extends Omit<Given<'basic'>, 'usersFrom'> {
  /** A JSON object: user → stored password. */
  readonly users: SecretBytes;
  /** Names the users that cannot sign in because their stored password is unusable. */
  readonly warning?: string;
  /** Whether browsers should prompt for a password. Default: true. */
  readonly prompt?: boolean;
}

export interface DigestSettings {
  readonly realm: string;
  /** A JSON object: user → MD5 of `user:realm:password`. */
  readonly users: SecretBytes;
}

export interface JwtSettings extends Omit<Given<'jwt'>, 'keys' | 'leeway' | 'additionalIssuers'> {
  /** A key set of public keys, or the service that publishes it. */
  readonly keys: string | ServiceSettings;
  readonly leewayMs?: number;
  readonly additionalIssuers?: readonly {
    readonly issuer: string;
    readonly audiences?: readonly string[];
    readonly keys?: string | ServiceSettings;
  }[];
}

export interface OidcSettings extends Omit<
  Given<'oidc'>,
  'clientID' | 'clientSecret' | 'backendRef' | 'caFrom' | 'tokenOrigin' | 'sessionLifetime' | 'leeway'
> {
  readonly origins: readonly { readonly origin: string; readonly address: ServiceSettings }[];
  readonly clientId: string;
  readonly clientSecret: SecretBytes;
  readonly sessionLifetimeMs?: number;
  readonly leewayMs?: number;
}

export interface AuthServiceSettings extends Omit<Given<'service'>, 'timeout' | 'cache'> {
  readonly address: ServiceSettings;
  readonly timeoutMs?: number;
  readonly cache?: {
    readonly key: readonly string[];
    readonly durations?: readonly { readonly statuses: readonly number[]; readonly durationMs: number }[];
  };
}

export interface ClientCertificateSettings extends Omit<Given<'clientCertificate'>, 'caFrom'> {
  readonly caBundle?: string;
  /** Revocation lists, PEM. */
  readonly crl?: string;
}
