import type { SecretBytes } from '../util/secret-bytes.js';
import type { Block } from './snippet.js';
import type { Upstream } from './upstream.js';

/** A method of identifying the client. */
export type Identification =
  BasicAuth | DigestAuth | JwtAuth | OidcAuth | AuthRequest | ClientCertificateAuth;

/** Basic authentication with user name and password (RFC 7617). */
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

/** Digest authentication (RFC 7616). */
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
  readonly places: readonly TokenLocation[];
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

/**
 * Where a request carries its token. `prefix` is compared case-insensitively, like authentication schemes.
 */
export type TokenLocation =
  | { readonly type: 'header'; readonly name: string; readonly prefix: string }
  | { readonly type: 'cookie' | 'query'; readonly name: string };

/** `claim` is the name of a claim, or a path into it, such as `realm_access.roles`. */
export interface RequiredClaim {
  readonly claim: string;
  /**
   * The claim must equal one of these values, or contain one if it is a list. An empty list accepts any
   * value.
   */
  readonly values: readonly string[];
}

/** An HTTP resource that the gateway itself requests. */
export interface ServiceAddress {
  /** Key into `ProxyConfiguration.upstreams`. */
  readonly upstream: string;
  readonly scheme: 'http' | 'https';
  /** The `Host` header. Default: that of the client's request. */
  readonly authority?: string;
  /** Path and query. */
  readonly path: string;
  /** Set for a host that is not a Service. The upstream is built from it. */
  readonly outside?: Pick<Upstream, 'endpoints' | 'tls'>;
}

/** External authentication: a service checks each request, as with nginx's `auth_request`. */
export interface AuthRequest {
  readonly type: 'auth-request';
  readonly service: ServiceAddress;
  /** Default: the method of the client's request. */
  readonly method?: string;
  readonly timeoutMs: number;
  /** The request headers that are forwarded to the service. Default: all. */
  readonly requestHeaders?: readonly string[];
  /** Additional headers sent to the service. */
  readonly setHeaders: readonly { readonly name: string; readonly value: SecretBytes }[];
  /** The headers of the service's response that are passed to the backend. */
  readonly responseHeaders: readonly string[];
  /** The headers of the service's response that are added to the response to the client. */
  readonly clientHeaders: readonly string[];
  /** The header of the service's response that names the user. */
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
  /** The query parameter that carries the return URL, unless `url` already contains it. */
  readonly parameter: string;
}

export interface ResponseMemory {
  /** The cache key: requests that agree in all of these parts share a response. */
  readonly key: readonly RequestPart[];
  /** How long a response is cached, by status. */
  readonly durations: readonly { readonly status: number; readonly durationMs: number }[];
}

export interface RequestPart {
  readonly type: 'address' | 'host' | 'method' | 'path' | 'header' | 'cookie' | 'query';
  /** The name of the header, cookie or parameter. */
  readonly name: string;
}

/** The certificate of the client's TLS connection. */
export interface ClientCertificateAuth {
  readonly type: 'client-certificate';
  /** Rejects requests without a valid certificate. */
  readonly isRequired: boolean;
  /** Rejects a client whose certificate fails verification, even if a certificate is optional. */
  readonly refusesInvalid: boolean;
  /** The status for requests that are rejected because they have no valid certificate. */
  readonly unverifiedStatus: number;
  /** The PEM bundle of the issuing CAs, for when the handshake did not verify against them. */
  readonly caBundle?: string;
  /** The revocation lists of those CAs, in PEM. */
  readonly crl?: string;
  /** The maximum number of intermediate certificates between the client's and the CAs. Default: 0. */
  readonly intermediates?: number;
  /**
   * The certificate must have one of these subject alternative names. `*.a.test` matches any name below
   * `a.test`. An empty list accepts any.
   */
  readonly names: readonly string[];
  /** An RE2 pattern for the whole subject in RFC 4514 format. */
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
