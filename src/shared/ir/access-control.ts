import type { Upstream } from './upstream.js';

/** Each control adds its configuration type here, from the `config.ts` in its folder below `src/controls`. */
// eslint-disable-next-line @typescript-eslint/no-empty-object-type -- filled by declaration merging
export interface AccessControlTypes {}

/**
 * A check between a client and a rule. The controls of a rule run in the order of its `steps`, before the cache.
 * A control is sent to the workers once, however many rules refer to it, and its content can change
 * independently of those rules.
 */
export type AccessControl = AccessControlTypes[keyof AccessControlTypes];

export interface KeyedControl {
  /**
   * `ip_acls/office` for the configuration file, or `ip-acl/namespace/policy`. Unique, and its `type` never
   * changes.
   */
  readonly key: string;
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

/** The parts of a request that only an authentication service receives. A cookie name may end with `*`. */
export interface ServiceCredentials {
  readonly cookies: readonly string[];
  readonly headers: readonly string[];
}

/** What `auth_request` of a snippet declares, like any other authenticator. */
export interface SnippetIdentity {
  /** The headers that `proxy_set_header` fills from `auth_request_set`, in lower case. */
  readonly identityHeaders?: readonly string[];
  readonly credentials?: ServiceCredentials;
  /** The header of the service's response that names the user. */
  readonly userHeader?: string;
}

/** Only these two headers have a scheme before the credentials (RFC 9110 sections 11.6.2 and 11.7.2). */
export function tokenPrefixOf(header: string): string {
  return /^(?:proxy-)?authorization$/i.test(header) ? 'Bearer ' : '';
}
