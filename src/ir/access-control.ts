import type { Identification, ServiceAddress } from './authentication.js';
import type { RequestRuleContent } from './request-rule.js';
import type { SnippetProgram } from './snippet.js';

/**
 * A check between a client and a rule. The controls of a rule run in order, before its filters and the cache.
 * A control is sent to the workers once, however many rules refer to it, and its content can change
 * independently of those rules.
 */
export type AccessControl =
  | IpAcl
  | HeaderAcl
  | RateLimit
  | BodyLimit
  | ResponseRate
  | Authentication
  | IdentityRemoval
  | ErrorPageSet
  | Rewriter
  | ResponseRewriter
  | RequestMirrors
  | DirectResponse
  | RequestRule
  | NginxSnippets
  | NginxStep;

interface KeyedControl {
  /**
   * `ip_acls/office` for the configuration file, or `ip-acl/namespace/policy`. Unique, and its `type` never
   * changes.
   */
  readonly key: string;
}

/** Allows or denies clients by IP address. */
export interface IpAcl extends KeyedControl {
  readonly type: 'ip-acl';
  /** Addresses and CIDRs. */
  readonly allow: readonly string[];
  readonly deny: readonly string[];
  /**
   * For an address in several ranges: `longest` uses the smallest range, and `ordered` checks `deny` before
   * `allow`.
   */
  readonly match: 'longest' | 'ordered';
  /** The action for addresses in no range. */
  readonly default: 'allow' | 'deny';
  /** The client IP behind trusted proxies, or the address of the connected peer. */
  readonly source: 'client_ip' | 'peer';
  /** The action for denied clients: `reject` sends a response, and `drop` closes the connection. */
  readonly action: 'reject' | 'drop';
  readonly status: number;
}

/** Denies requests by their headers. */
export interface HeaderAcl extends KeyedControl {
  readonly type: 'header-acl';
  /** Patterns are RE2, and must match the whole value. */
  readonly deny: readonly { readonly name: string; readonly patterns: readonly string[] }[];
}

/** Requires the client to authenticate. */
export interface Authentication extends KeyedControl {
  readonly type: 'authentication';
  /** Whether all methods must allow a request, or any one of them. */
  readonly satisfy: 'all' | 'any';
  /** The methods, in the order in which they are tried. An empty list denies every request. */
  readonly ways: readonly (Identification | IpAcl)[];
  /** No request is denied. The user is identified only for the access log and the backend. */
  readonly observeOnly?: boolean;
}

/** Stands in for an authentication on the paths that it exempts: clients must not set its identity headers there either. */
export interface IdentityRemoval extends KeyedControl {
  readonly type: 'identity-removal';
  /** The cookies of OpenID Connect sessions are removed too. */
  readonly hasSessions?: boolean;
  readonly headers: readonly string[];
}

/** Limits the request rate and the number of concurrent requests. */
export interface RateLimit extends KeyedControl {
  readonly type: 'rate-limit';
  /** The name that clients see in `RateLimit`. */
  readonly name: string;
  /**
   * Each combination of key values has its own counter. Keys: `client_ip`, `host`, `route`, `user`,
   * `claim:NAME`, `header:NAME`, `cookie:NAME`, `query:NAME`. Without keys, all requests share one counter.
   */
  readonly keys: readonly string[];
  /** Requests per sliding window. 0 means no limit. */
  readonly requests: number;
  readonly windowMs: number;
  /** Concurrent requests, including tunnels. 0 means no limit. */
  readonly connections: number;
  /** Addresses and CIDRs of clients that are not counted. */
  readonly exceptAddresses?: readonly string[];
  readonly status: number;
  /** Whether responses report the remaining quota (`RateLimit`, `RateLimit-Policy`). */
  readonly headers: boolean;
}

/** Limits the size of request bodies. The limit of the listener also applies. */
export interface BodyLimit extends KeyedControl {
  readonly type: 'body-limit';
  readonly maxBytes: number;
}

/** Limits the bandwidth of each response, from a backend or from the cache. Tunnels are not limited. */
export interface ResponseRate extends KeyedControl {
  readonly type: 'response-rate';
  readonly bytesPerSecond: number;
  /** The limit starts after this many bytes. */
  readonly afterBytes: number;
}

/**
 * Denies no request, but defines the responses to requests that other controls deny, so it runs before them.
 * With several sets, each applies to its own statuses, and the last one takes precedence.
 */
export interface ErrorPageSet extends KeyedControl {
  readonly type: 'error-pages';
  readonly pages: readonly ErrorPage[];
}

export interface ErrorPage {
  /**
   * An exact status (`404`), a class for statuses without their own page (`4xx`), or `unavailable` for any
   * status when no backend could be reached.
   */
  readonly statuses: readonly string[];
  /** The service that provides the page. `body` is the fallback if the service does not respond. */
  readonly service?: ErrorPageSource;
  readonly contentType: string;
  /** Optional only if `service` is set. The fallback is then the gateway's plain response. */
  readonly body?: string;
  /** Whether the page also replaces backend responses with this status. */
  readonly replacesBackends: boolean;
}

export interface ErrorPageSource {
  /** Key into `ProxyConfiguration.upstreams`. */
  readonly upstream: string;
  /** Headers sent to the service in addition to the details of the error. */
  readonly setHeaders: readonly { readonly name: string; readonly value: string }[];
}

/** Runs nginx snippets, before the other access controls of the same policy. */
export interface NginxSnippets extends KeyedControl {
  readonly type: 'snippets';
  readonly program: SnippetProgram;
  /** Set for a rule that redirects to the same URL over HTTPS. Rewrites and access rules apply after the redirect. */
  readonly keepsPath: boolean;
}

/** Removes request headers with an underscore in their name, or applies `proxy_set_header` of the snippets that ran. */
interface NginxStep extends KeyedControl {
  readonly type: 'underscore-headers' | 'snippet-proxy-headers';
}

/** Rewrites requests that passed access control. */
export interface Rewriter extends KeyedControl {
  readonly type: 'rewriter';
  /**
   * Instructions in Trickster's format, such as `['path', 'replace', '/old/', '/new/']`. None refers to
   * another rewriter.
   */
  readonly instructions: readonly (readonly string[])[];
}

/** Rewrites the locations in backend responses to the names that clients use. */
export interface ResponseRewriter extends KeyedControl {
  readonly type: 'response-rewriter';
  readonly changes: readonly ResponseChange[];
}

export interface ResponseChange {
  readonly part: 'location' | 'cookieDomain' | 'cookiePath';
  /** The prefix to replace. A domain must match as a whole. */
  readonly from: string;
  readonly to: string;
}

/** Mirrors each request that passed access control. */
export interface RequestMirrors extends KeyedControl {
  readonly type: 'request-copies';
  /** Its `path` is prepended to the request path. */
  readonly service: ServiceAddress;
  /** Default: the host of the request. */
  readonly host?: string;
  readonly hasBody: boolean;
}

/** Sends a fixed response to every request that passed access control. */
export interface DirectResponse extends KeyedControl {
  readonly type: 'fixed-answer';
  readonly status: number;
  readonly contentType: string;
  readonly body: string;
}

/** Decides how to handle requests that passed access control. */
export interface RequestRule extends KeyedControl, RequestRuleContent {
  readonly type: 'request-rule';
}
