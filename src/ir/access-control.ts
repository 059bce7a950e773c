import type { Identification, ServiceAddress } from './authentication.js';
import type { RequestRuleContent } from './request-rule.js';
import type { SnippetProgram } from './snippet.js';

/**
 * What stands between a client and a rule: each of a rule's controls is asked, in order, before its filters and the cache. A
 * control is sent to the workers once, however many rules name it, and its content can change without them.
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
  /** The client behind trusted proxies, or whoever has connected. */
  readonly source: 'client_ip' | 'peer';
  /** What is answered to those that are kept out; `drop` ends the connection instead. */
  readonly action: 'reject' | 'drop';
  readonly status: number;
}

/** Keeps requests out by their headers. */
export interface HeaderAcl extends KeyedControl {
  readonly type: 'header-acl';
  /** Patterns are RE2, for a whole value. */
  readonly deny: readonly { readonly name: string; readonly patterns: readonly string[] }[];
}

/** Wants to know who asks. */
export interface Authentication extends KeyedControl {
  readonly type: 'authentication';
  /** Whether every way has to let a request in, or one is enough. */
  readonly satisfy: 'all' | 'any';
  /** In the order in which they are asked. None lets nobody in. */
  readonly ways: readonly (Identification | IpAcl)[];
  /** Nobody is kept out: who it is is found out for log and backend. */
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
   * What tells requests apart that are counted each for itself: `client_ip`, `host`, `route`, `user`, `claim:NAME`, `header:NAME`, `cookie:NAME`,
   * `query:NAME`. None: all requests are counted together.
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
  /** Whether clients are told what is left to them (`RateLimit`, `RateLimit-Policy`). */
  readonly headers: boolean;
}

/** Limits how large bodies of requests are; the limit of the listener holds as well. */
export interface BodyLimit extends KeyedControl {
  readonly type: 'body-limit';
  readonly maxBytes: number;
}

/** Limits how fast each response is, whoever makes it: backend or cache. Tunnels are not responses. */
export interface ResponseRate extends KeyedControl {
  readonly type: 'response-rate';
  readonly bytesPerSecond: number;
  /** So many bytes go as fast as they can before that. */
  readonly afterBytes: number;
}

/**
 * Keeps nobody out, but says what those get that others keep out: so it stands before them. Of several each has a say about
 * its own statuses, the last one first.
 */
export interface ErrorPageSet extends KeyedControl {
  readonly type: 'error-pages';
  readonly pages: readonly ErrorPage[];
}

export interface ErrorPage {
  /** `404`, or `4xx` for those without a page of their own; `unavailable`, whatever its status, when no backend could be asked. */
  readonly statuses: readonly string[];
  /** Who is asked for the page; the text is for when there is no response. */
  readonly service?: ErrorPageSource;
  readonly contentType: string;
  /** Only with `service` it may be absent: the plain answer. */
  readonly body?: string;
  /** Also in place of what a backend says with the status. */
  readonly replacesBackends: boolean;
}

export interface ErrorPageSource {
  /** Key into `ProxyConfiguration.upstreams`. */
  readonly upstream: string;
  /** What it is told besides the error. */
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

/** Changes requests that were let in. */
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

/** Somebody gets a copy of each request that was let in. */
export interface RequestMirrors extends KeyedControl {
  readonly type: 'request-copies';
  /** Its `path` stands before that of the request. */
  readonly service: ServiceAddress;
  /** Absent: that of the request. */
  readonly host?: string;
  readonly hasBody: boolean;
}

/** Everybody who was let in gets the same response. */
export interface DirectResponse extends KeyedControl {
  readonly type: 'fixed-answer';
  readonly status: number;
  readonly contentType: string;
  readonly body: string;
}

/** Decides what becomes of requests that were let in. */
export interface RequestRule extends KeyedControl, RequestRuleContent {
  readonly type: 'request-rule';
}
