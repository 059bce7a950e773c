import { type Cors, constantHeadersOf, type HttpFilter } from './http-filter.js';
import type { Refusal, RequestKey, RetryPolicy } from './upstream.js';
import type { RuleStep, TrustLevel } from './request-order.js';

/** A hostname of a server with the routes that serve it. */
export interface VirtualHost {
  /** `<listener key>|<server hostname or *>|<hostname or *>`; unique. */
  readonly key: string;
  /** `''` (any), an exact name, or `*.suffix`, in lower case. Only the most specific match is used. */
  readonly hostname: string;
  /** Keys into `ProxyConfiguration.routes`, sorted. */
  readonly routes: readonly string[];
  /** `routes` in groups, if their hostnames differ in specificity. A group is tried only when no earlier one matches. */
  readonly precedence?: readonly (readonly string[])[];
  /** Replaces `precedence` if Namespaces divide the host by path. Longest prefix first; the last is `''`. */
  readonly grantedPaths?: readonly GrantedPath[];
  readonly listenerFilters?: ListenerFilters;
}

/** The requests below a prefix, in any spelling, are matched only against these routes. */
export interface GrantedPath {
  /** In lower case, without a final slash. */
  readonly prefix: string;
  /** As {@link VirtualHost.precedence}. */
  readonly precedence: readonly (readonly string[])[];
}

/** GEP-5224: they run before route matching, in this order. If several Gateways share a host, those of all run. */
export interface ListenerFilters {
  /** `Gateway/ns/name/listener`, for the access log. */
  readonly listener: string;
  /** Set if a ListenerSet owns one of the filters. Otherwise they belong to the Gateway's owner. */
  readonly level?: 'listener-set';
  readonly filters: readonly HttpFilter[];
}

/** One HTTPRoute or GRPCRoute as one Gateway serves it. */
export interface HttpRoute {
  /** `HTTPRoute/ns/name@Gateway/ns/name`, followed by `/listener` if policies target the listener; unique. */
  readonly key: string;
  readonly kind: 'HTTPRoute' | 'GRPCRoute';
  readonly namespace: string;
  readonly name: string;
  /** Creation time in ms since 1970: older routes win ties. */
  readonly createdAt: number;
  readonly rules: readonly HttpRule[];
}

export interface HttpRule {
  /** Position in the route; with the route's key it names the rule. */
  readonly index: number;
  /** `rules[].name`, when given. */
  readonly name?: string;
  /** Never empty: a rule without matches has one that matches the prefix `/`. */
  readonly matches: readonly HttpMatch[];
  /** The rule only gets unmatched paths, so it is no match for `answersHealthz`. */
  readonly skipsHealthz?: boolean;
  /** Its controls and filters, in the order in which they run. Absent if it has only filters: see `stepsOf`. */
  readonly steps?: readonly RuleStep[];
  /** The keys of the controls among `steps`. */
  readonly accessControls?: readonly string[];
  /**
   * The owners of the controls that do not belong to the route, by key. Absent if none of those authenticates. It also
   * names the authenticators that the rule skips, because their credentials are withheld all the same.
   */
  readonly trustLevels?: Readonly<Record<string, TrustLevel>>;
  /** Only on the rule that the engine makes of a listener's filters: their owner. */
  readonly listenerLevel?: TrustLevel;
  /** In the order in which they are applied. */
  readonly filters: readonly HttpFilter[];
  /** Weights are relative to their sum, invalid ones included. Empty, or all zero: 500. */
  readonly backends: readonly WeightedBackend[];
  /** Requests with the same key go to the same backend. Default: round-robin. */
  readonly balancingKey?: RequestKey;
  readonly failover?: Failover;
  readonly timeouts: HttpTimeouts;
  readonly retry?: RetryPolicy;
  readonly compression?: Compression;
  readonly grpcWeb?: GrpcWeb;
  /** A policy asks for gRPC-Web, but a backend does not speak HTTP/2. Only `validate` reads this. */
  readonly skipsGrpcWeb?: true;
  /**
   * It also takes the requests whose path matches once it is decoded, as in nginx. This marks the rules of ingress-nginx
   * classes, also after `migrate`, so their affinity, redirects and error pages follow ingress-nginx too.
   */
  readonly matchesDecodedPath?: boolean;
  /** A request body is read before a backend gets the request, as far as the memory budget allows. */
  readonly buffersRequests?: boolean;
  /** Its requests are omitted from the access log. */
  readonly isUnlogged?: boolean;
  /** Only the rules of Ingresses and of their converted routes have a location, while the metrics or the access log need it. */
  readonly location?: IngressLocation;
  readonly sessionPersistence?: SessionPersistence;
  readonly sessionIdentity?: SessionIdentity;
  /** Key into `ProxyConfiguration.policies`; a backend's own wins. */
  readonly policy?: string;
  /** Set if the rule cannot be supported. Matching requests get this response and never fall through. */
  readonly refusal?: Refusal;
}

/** A path of an Ingress, with the names that ingress-nginx has for it in its metrics and its access log. */
export interface IngressLocation {
  readonly namespace: string;
  readonly ingress: string;
  /** `_` for a rule without a host. */
  readonly host: string;
  /** All hosts, if a route that was made from an Ingress has several. */
  readonly hosts?: readonly string[];
  readonly path: string;
  readonly service: string;
  /** `namespace-service-port`, with the port as the Ingress names it. */
  readonly upstream: string;
  /** The upstream name of the canary, if the last backend of the rule is one. */
  readonly canary?: string;
}

/** The rule translates gRPC-Web calls to gRPC. */
export interface GrpcWeb {
  /** For calls and their preflights, in addition to the origins that a CORS filter allows. */
  readonly cors?: Pick<Cors, 'allowOrigins' | 'allowCredentials'>;
}

/** Which responses are compressed on their way to the client. */
export interface Compression {
  /** In order of preference. */
  readonly codings: readonly ContentCoding[];
  /** In lower case; `*` is any. */
  readonly contentTypes: readonly string[];
  readonly minBytes: number;
}

export type ContentCoding = 'zstd' | 'br' | 'gzip';

/** All conditions that are present must match. */
export interface HttpMatch {
  readonly path: PathMatch;
  readonly method?: string;
  /** Names in lower case, each once. */
  readonly headers: readonly ValueMatch[];
  /** Names as written, each once. */
  readonly queryParams: readonly ValueMatch[];
}

/** `prefix` compares whole path elements and has no trailing slash (`/` is `''`). `regex` is RE2, anchored. */
export interface PathMatch {
  readonly type: 'exact' | 'prefix' | 'regex';
  readonly value: string;
  /** The prefix is compared as text: `/admin` also matches `/admin.php`. */
  readonly isText?: boolean;
}

export interface ValueMatch {
  readonly name: string;
  readonly type: 'exact' | 'regex';
  readonly value: string;
}

/** A share of a rule's traffic: an upstream, or the error response for an invalid reference. */
export interface WeightedBackend {
  readonly weight: number;
  /** Key into `ProxyConfiguration.upstreams`. */
  readonly upstream?: string;
  /** Given instead of `upstream`. */
  readonly refusal?: Refusal | { readonly status: 404; readonly reason: string };
  /** With `refusal`: what the invalid reference names, such as `Service/shop/cart/80`, for the metrics. */
  readonly unresolved?: string;
  /** Filters of this backendRef, applied after the rule's. */
  readonly filters: readonly HttpFilter[];
  /** Key into `ProxyConfiguration.policies`: the effective policy of this backend. */
  readonly policy?: string;
  readonly retryBudget?: RetryBudgetPolicy;
}

/** A backend without a usable endpoint gives its share to the others, and then to the standbys. */
export interface Failover {
  /** Indexes of backends with weight 0, in order of preference. */
  readonly standbys: readonly number[];
}

export function standbysOf({
  backends,
  failover,
}: Pick<HttpRule, 'backends' | 'failover'>): readonly WeightedBackend[] {
  return failover?.standbys.flatMap((index) => backends[index] ?? []) ?? [];
}

/**
 * Whether a standby is ingress-nginx's `default-backend`, which replaces only a Service without ready endpoints. It is
 * recognized by the header `X-Code`, which `migrate` keeps too.
 */
export function hasDefaultBackend(
  rule: Pick<HttpRule, 'backends' | 'failover' | 'matchesDecodedPath'>,
): boolean {
  if (rule.matchesDecodedPath !== true) return false;
  const headers = standbysOf(rule).flatMap(({ filters }) => constantHeadersOf(filters));
  return headers.some(({ name }) => name.toLowerCase() === 'x-code');
}

/**
 * In ms. 0 means no timeout. The first two come from the route (GEP-1742). If either is set, no other timeout
 * applies.
 */
export interface HttpTimeouts {
  /** The whole exchange, retries included. */
  readonly requestMs?: number;
  /** One attempt at a backend, to the end of its response. */
  readonly backendRequestMs?: number;
  /**
   * How long a backend may take to start its response. A policy's `timeoutMs` overrides it. Default: the
   * engine's.
   */
  readonly answerMs?: number;
  /** How long a backend may accept no more of a request body, whatever else is set. An upstream's `sendTimeoutMs` overrides it. */
  readonly sendMs?: number;
}

/** GEP-3388: the share of the requests to a Service that may be retries, in percent, over `intervalMs`. */
export interface RetryBudgetPolicy {
  /** `Service/namespace/name`. All routes to the Service count together. */
  readonly service: string;
  readonly percent: number;
  readonly intervalMs: number;
  readonly minRetriesPerSecond: number;
}

/** GEP-1619. Table persistence is an extension of this gateway. */
export type SessionPersistence = TokenPersistence | TablePersistence;

/** Identifies the sessions of a rule regardless of its position in the route. */
export interface SessionIdentity {
  readonly id: string;
  /** The default name that derives from the rule's position. It is only read, because clients may still have such a cookie. */
  readonly formerName?: string;
}

/** The client carries a token that names its endpoint. */
export interface TokenPersistence extends SessionTimes {
  readonly type: 'cookie' | 'header';
  readonly name: string;
  /** Rules with the same scope share their sessions. By default each rule has its own. */
  readonly scope?: string;
  readonly cookie?: SessionCookie;
  /** The rule follows the cookie of another route, and never sets it. */
  readonly isReadOnly?: boolean;
}

/**
 * Cookie attributes (RFC 6265 section 4.1.2). Defaults: the path of the match, SameSite=Lax, and Secure on
 * TLS connections.
 */
export interface SessionCookie {
  readonly path?: string;
  readonly domain?: string;
  readonly sameSite?: 'Strict' | 'Lax' | 'None' | 'Unset';
  /** `None` is left out for browsers that misread it. */
  readonly conditionalSameSite?: boolean;
  readonly secure?: boolean;
}

/** Session persistence through an in-process table from client key to endpoint. */
export interface TablePersistence extends SessionTimes {
  readonly type: 'table';
  readonly key: RequestKey;
}

interface SessionTimes {
  readonly lifetime: 'session' | 'permanent';
  readonly absoluteTimeoutMs?: number;
  readonly idleTimeoutMs?: number;
}
