import type { SecretBytes } from '../util/secret-bytes.js';
import type { Block } from './snippet.js';
import type { Upstream } from './upstream.js';

/** A method of identifying the client. */
export type Identification =
  BasicAuth | DigestAuth | JwtAuth | OidcAuth | AuthRequest | ClientCertificateAuth;

/** User and password (RFC 7617). */
export interface BasicAuth {
  readonly type: 'basic-auth';
  readonly realm: string;
  /** A JSON object: user → stored password. */
  readonly users: SecretBytes;
  /** Whether browsers should prompt for a password. */
  readonly prompt: boolean;
  readonly forwardCredentials: boolean;
  /** The request header that passes the user name to the backend. */
  readonly userHeader?: string;
}

/** Proof of a password (RFC 7616). */
export interface DigestAuth {
  readonly type: 'digest-auth';
  readonly realm: string;
  /** A JSON object: user → MD5 of `user:realm:password`. */
  readonly users: SecretBytes;
}

/** JSON Web Tokens (RFC 7519) as bearer tokens (RFC 6750). */
export interface JwtAuth {
  readonly type: 'jwt';
  readonly realm: string;
  readonly issuer?: string;
  /** The token must name one of these audiences. An empty list accepts any audience. */
  readonly audiences: readonly string[];
  readonly algorithms: readonly string[];
  readonly leewayMs: number;
  /** A JSON Web Key Set of public keys, or the address to fetch it from. */
  readonly keys: string | ServiceAddress;
  readonly additionalIssuers?: readonly AdditionalIssuer[];
  readonly places: readonly TokenPlace[];
  readonly requiredClaims: readonly RequiredClaim[];
  readonly scopes: readonly string[];
  readonly claimHeaders: readonly { readonly claim: string; readonly header: string }[];
  readonly userClaim: string;
  readonly forwardToken: boolean;
}

/** Single sign-on with OpenID Connect. */
export interface OidcAuth {
  readonly type: 'oidc';
  readonly issuer: string;
  /** The only origins that the gateway calls. */
  readonly origins: readonly ProviderOrigin[];
  readonly clientId: string;
  readonly clientSecret: SecretBytes;
  readonly scopes: readonly string[];
  /** A path on the request's host, or an absolute URL. */
  readonly redirectUrl: string;
  readonly logoutPath: string;
  readonly postLogoutUrl?: string;
  readonly cookieDomain?: string;
  readonly sessionLifetimeMs: number;
  readonly leewayMs: number;
  readonly requiredClaims: readonly RequiredClaim[];
  readonly claimHeaders: readonly { readonly claim: string; readonly header: string }[];
  readonly userClaim: string;
  readonly forwardAccessToken: boolean;
}

/** Where the gateway connects for the URLs of one origin, such as `https://login.example.com`. */
export interface ProviderOrigin {
  readonly origin: string;
  readonly service: ServiceAddress;
}

export interface AdditionalIssuer {
  readonly issuer: string;
  readonly audiences: readonly string[];
  /** Absent: the keys of the first issuer. */
  readonly keys?: string | ServiceAddress;
}

/** Where a request carries its token. `prefix` is compared without regard to case, as schemes are. */
export type TokenPlace =
  | { readonly type: 'header'; readonly name: string; readonly prefix: string }
  | { readonly type: 'cookie' | 'query'; readonly name: string };

/** `claim` is its name, or a path to a member of it: `realm_access.roles`. */
export interface RequiredClaim {
  readonly claim: string;
  /** One of them has to be the claim, or in it when it is a list. Empty: any value will do. */
  readonly values: readonly string[];
}

/** An HTTP resource that the gateway itself requests. */
export interface ServiceAddress {
  /** Key into `ProxyConfiguration.upstreams`. */
  readonly upstream: string;
  readonly scheme: 'http' | 'https';
  /** `Host`; absent: that of the request. */
  readonly authority?: string;
  /** Path and query. */
  readonly path: string;
  /** Given where it is no Service: the upstream consists of this. */
  readonly outside?: Pick<Upstream, 'endpoints' | 'tls'>;
}

/** External authentication: a service checks each request, as with nginx's `auth_request`. */
export interface AuthRequest {
  readonly type: 'auth-request';
  readonly service: ServiceAddress;
  /** Absent: that of the request. */
  readonly method?: string;
  readonly timeoutMs: number;
  /** The request headers that are forwarded to the service. Default: all. */
  readonly requestHeaders?: readonly string[];
  /** Additional headers sent to the service. */
  readonly setHeaders: readonly { readonly name: string; readonly value: SecretBytes }[];
  /** Headers of its response that the backend gets. */
  readonly responseHeaders: readonly string[];
  /** Headers of its response that the client gets with the backend's response. */
  readonly clientHeaders: readonly string[];
  /** Header of its response that names the user. */
  readonly userHeader?: string;
  readonly signIn?: SignIn;
  /** nginx directives for the request to the service. */
  readonly snippet?: Block;
  readonly memory?: ResponseMemory;
  /** Whether requests are allowed while the service does not respond. */
  readonly failOpen: boolean;
}

export interface SignIn {
  /**
   * The sign-in URL: absolute, or a path on the requested host. `{host}`, `{scheme}`, `{path}` and `{url}`
   * are replaced with the values of the request. The last two are encoded for use in a query string.
   */
  readonly url: string;
  /** Parameter that is given the address to come back to, unless `url` has it already. */
  readonly parameter: string;
}

export interface ResponseMemory {
  /** Requests that have all of these in common get the same response. */
  readonly key: readonly RequestPart[];
  /** How long a response counts, by its status. */
  readonly durations: readonly { readonly status: number; readonly durationMs: number }[];
}

export interface RequestPart {
  readonly type: 'address' | 'host' | 'method' | 'path' | 'header' | 'cookie' | 'query';
  /** Of header, cookie or parameter. */
  readonly name: string;
}

/** The certificate of the client's TLS connection. */
export interface ClientCertificateAuth {
  readonly type: 'client-certificate';
  /** Requests without a certificate that verifies are refused. */
  readonly isRequired: boolean;
  /** Rejects a client whose certificate fails verification, even if a certificate is optional. */
  readonly refusesInvalid: boolean;
  /** Of refusals because there is no certificate that verifies. */
  readonly unverifiedStatus: number;
  /** The PEM bundle of the issuing CAs, for when the handshake did not verify against them. */
  readonly caBundle?: string;
  /** Their revocation lists, PEM. */
  readonly crl?: string;
  /** How many certificates of the client may stand between its own and those; none when absent. */
  readonly intermediates?: number;
  /** One of these alternative names has to be in it; `*.a.test` is any name below. Empty: any. */
  readonly names: readonly string[];
  /** RE2 for the whole subject, as RFC 4514 writes it. */
  readonly subject?: string;
  readonly headers: readonly { readonly part: CertificatePart; readonly header: string }[];
  /** The URL that rejected clients are redirected to. Default: respond with 403. */
  readonly refusalUrl?: string;
}

/** A part of the client certificate that can be passed to a backend. */
export type CertificatePart =
  | 'verification'
  | 'subject'
  | 'issuer'
  | 'subject-alt-names'
  | 'serial-number'
  | 'fingerprint'
  | 'certificate';
