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
  /** `ip_acls/office` of the configuration file, or `ip-acl/namespace/policy`; unique, and of one `type` for ever. */
  readonly key: string;
}

/** Lets addresses in or keeps them out. */
export interface IpAcl extends KeyedControl {
  readonly type: 'ip-acl';
  /** Addresses and CIDRs. */
  readonly allow: readonly string[];
  readonly deny: readonly string[];
  /** What decides about an address in several ranges: the smallest one, or any of `deny` before any of `allow`. */
  readonly match: 'longest' | 'ordered';
  /** For addresses in no range. */
  readonly default: 'allow' | 'deny';
  /** The client IP behind trusted proxies, or the address of the connected peer. */
  readonly source: 'client_ip' | 'peer';
  /** The action for denied clients: `reject` sends a response, and `drop` closes the connection. */
  readonly action: 'reject' | 'drop';
  readonly status: number;
}

/** Keeps requests out by their headers. */
export interface HeaderAcl extends KeyedControl {
  readonly type: 'header-acl';
  /** Patterns are RE2, for a whole value. */
  readonly deny: readonly { readonly name: string; readonly patterns: readonly string[] }[];
}

/** Requires the client to authenticate. */
export interface Authentication extends KeyedControl {
  readonly type: 'authentication';
  /** Whether every way has to let a request in, or one is enough. */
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

/** Limits how many requests there are. */
export interface RateLimit extends KeyedControl {
  readonly type: 'rate-limit';
  /** For clients, in `RateLimit`. */
  readonly name: string;
  /**
   * Each combination of key values has its own counter. Keys: `client_ip`, `host`, `route`, `user`,
   * `claim:NAME`, `header:NAME`, `cookie:NAME`, `query:NAME`. Without keys, all requests share one counter.
   */
  readonly keys: readonly string[];
  /** In a window that slides; 0: no limit. */
  readonly requests: number;
  readonly windowMs: number;
  /** Requests in progress at a time, tunnels included; 0: no limit. */
  readonly connections: number;
  /** Addresses and CIDRs of clients that are not counted. */
  readonly exceptAddresses?: readonly string[];
  readonly status: number;
  /** Whether responses report the remaining quota (`RateLimit`, `RateLimit-Policy`). */
  readonly headers: boolean;
}

/** Limits how large bodies of requests are; the limit of the listener holds as well. */
export interface BodyLimit extends KeyedControl {
  readonly type: 'body-limit';
  readonly maxBytes: number;
}

/** Limits the bandwidth of each response, from a backend or from the cache. Tunnels are not limited. */
export interface ResponseRate extends KeyedControl {
  readonly type: 'response-rate';
  readonly bytesPerSecond: number;
  /** So many bytes go as fast as they can before that. */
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
  /** Also in place of what a backend says with the status. */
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
  /** Trickster's, such as `['path', 'replace', '/old/', '/new/']`; none of them names another rewriter. */
  readonly instructions: readonly (readonly string[])[];
}

/** Changes what backends say of places that clients know by another name. */
export interface ResponseRewriter extends KeyedControl {
  readonly type: 'response-rewriter';
  readonly changes: readonly ResponseChange[];
}

export interface ResponseChange {
  readonly part: 'location' | 'cookieDomain' | 'cookiePath';
  /** What it begins with; of a domain all of it. */
  readonly from: string;
  readonly to: string;
}

/** Mirrors each request that passed access control. */
export interface RequestMirrors extends KeyedControl {
  readonly type: 'request-copies';
  /** Its `path` stands before that of the request. */
  readonly service: ServiceAddress;
  /** Absent: that of the request. */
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
