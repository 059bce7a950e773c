import type { Problem } from './overview.js';

/** The JSON of `/trickster/routes`. It names the headers and query parameters of matches, but never their values. */

/** One route object or Ingress, across all Gateways that serve it. */
export interface RouteSummary {
  /** `HTTPRoute/shop/cart`, `Ingress/shop/cart`. */
  readonly id: string;
  readonly hosts: readonly string[];
  readonly paths: readonly string[];
  /** `Service/shop/cart/80`. */
  readonly backends: readonly string[];
  readonly isCached: boolean;
  /** Why the gateway does not serve the route. It then has only its hosts. */
  readonly notServed?: string;
}

/** The JSON of `/trickster/routes?id=…`. */
export interface RouteDetail {
  readonly id: string;
  /** Empty if the route is not served. */
  readonly attachments: readonly RouteAttachment[];
  readonly notServed?: { readonly reason: string; readonly hosts: readonly string[] };
}

/** A route as one Gateway serves it, or one host of an Ingress. */
export interface RouteAttachment {
  readonly listeners: readonly ListenerView[];
  readonly hosts: readonly string[];
  readonly rules: readonly RuleView[];
}

export interface ListenerView {
  /** `Gateway infra/edge, listener https`. */
  readonly name: string;
  /** `https *:443`. */
  readonly address: string;
}

export interface RuleView {
  readonly index: number;
  readonly name?: string;
  readonly matches: readonly string[];
  /** The titles of its access controls, in the order in which they run. */
  readonly controls?: readonly string[];
  readonly filters: readonly string[];
  /** Its controls and filters together, in the order in which they run. */
  readonly steps?: readonly string[];
  /** Its timeouts and retries, and the targets of its rewrites and redirects. */
  readonly settings?: readonly Setting[];
  /** Least specific first. */
  readonly policies: readonly PolicyView[];
  /** Why the rule responds with an error. */
  readonly refusal?: string;
  /** Set while the rule is failing over: which backends replace which. */
  readonly failover?: string;
  /** Set if no request has confirmed that since: when the replaced backend last failed, in ms since 1970. */
  readonly failoverAtMs?: number;
  readonly backends: readonly BackendView[];
}

export interface PolicyView {
  /** `TricksterCachePolicy/shop/static`. */
  readonly id: string;
  /** Where it is attached: `Gateway`, `route`, `rule`, `Service`, `GatewayClass`. */
  readonly attachedTo: string;
  readonly settings?: readonly Setting[];
}

export interface Setting {
  /** `freshness.maxTTL`. */
  readonly name: string;
  /** `hidden` for a value that could be a secret. */
  readonly value: string;
}

/** The JSON of `/trickster/routes?view=objects`: the objects that routes depend on. */
export interface RelatedObjects {
  readonly gateways: readonly ObjectSummary[];
  readonly backends: readonly ObjectSummary[];
  readonly policies: readonly ObjectSummary[];
}

export interface ObjectSummary {
  readonly id: string;
  readonly settings: readonly Setting[];
  /** The routes of a Gateway or backend, or the targets of a policy. At most {@link MAX_RELATED}. */
  readonly related: readonly string[];
  readonly relatedCount: number;
}

export const MAX_RELATED = 100;

export interface BackendView {
  /** Absent for a reference that cannot be resolved. */
  readonly id?: string;
  /** Of the rule's reads at present, 0 to 1. In `explain`, of the requests with that method. */
  readonly share: number;
  readonly isStandby?: true;
  /** Set for a team if the backend is in another namespace. Its endpoints and policies are then left out. */
  readonly isForeign?: true;
  readonly refusal?: string;
  /** The name of the cache, if responses are cached. */
  readonly cache?: string;
  readonly policies: readonly PolicyView[];
  readonly endpointCount: number;
  /** Failing endpoints first, at most {@link MAX_ENDPOINTS}. */
  readonly endpoints: readonly EndpointView[];
}

export const MAX_ENDPOINTS = 20;

export interface EndpointView {
  readonly address: string;
  /** `ready`: no failure is known. Without health checks, only requests reveal a failure. */
  readonly state: 'ready' | 'terminating' | 'failing' | 'ejected';
  readonly problem?: string;
  /** When a request last failed there, in ms since 1970. */
  readonly atMs?: number;
}

/** The fields of `/trickster/explain` that are shown to people. */
export interface Explanation {
  /** The request as it was understood. */
  readonly request?: {
    readonly method: string;
    readonly scheme: string;
    /** The `Host` header. */
    readonly authority: string;
    /** With the query. */
    readonly path: string;
    /** The port that was used because the URL has none, and no listener is on the default port. */
    readonly assumedPort?: number;
  };
  /** Why the request reaches no listener. */
  readonly problem?: string;
  /** The problems of the objects that should have received the request. */
  readonly problems?: readonly Problem[];
  readonly answers?: readonly ExplainedResponse[];
}

export interface ClientVerdict {
  readonly policy: string;
  readonly control: string;
  /** The last two are for a list that replaces credentials, with `satisfy: any`. */
  readonly verdict: 'allowed' | 'denied' | 'would be denied' | 'needs no credentials' | 'needs credentials';
  /** For `geoIP`. */
  readonly location?: string;
}

/** A response that the gateway sends instead of a backend. */
export interface OwnResponse {
  /** 0 if the gateway closes the connection. A gRPC client gets the corresponding `grpc-status`. */
  readonly status: number;
  /** See docs/reference/causes.md. Absent for a redirect and other responses that are no refusal. */
  readonly cause?: string;
  readonly location?: string;
}

/** A rule that a backend may take the path for. */
export interface OtherReading {
  readonly routeId: string;
  /** Its name or index. */
  readonly rule: string;
  /** The titles of the steps that the request takes from it. */
  readonly guards: readonly string[];
}

export interface ExplainedResponse {
  /** The match in one sentence, and then what becomes of the request. */
  readonly summary: string;
  /** Set if the request reaches no backend. */
  readonly response?: OwnResponse;
  /** The steps that need credentials, the client IP, a service or traffic to decide. They are assumed to let the request pass. */
  readonly unchecked?: readonly string[];
  readonly otherReadings?: readonly OtherReading[];
  /** Set if no route matches at a listener where grants decide. */
  readonly grant?: ExplainedGrant;
  readonly entrances: readonly ListenerView[];
  /** The certificates that the handshake can present, such as `Secret/shop/tls`: one for each key type. */
  readonly certificates?: readonly string[];
  readonly routeId?: string;
  readonly rule?: RuleView | undefined;
  /** What each address and country rule says about the client, if the request names one. */
  readonly client?: readonly ClientVerdict[];
  /** The problems of the certificates, the route, its policies and backends, and the host's routes that are not served. */
  readonly problems?: readonly Problem[];
  /** In the order of `rule.backends`. */
  readonly backends?: readonly {
    /** Set if the gateway responds to this backend's share of the requests. */
    readonly response?: OwnResponse;
    readonly cached: boolean;
    /** How a time series query is cached. */
    readonly query?: string;
    /** Why the request is personal, and what it can get from the cache. */
    readonly sharing?: string;
    readonly nothingStored?: string;
  }[];
}

/** Who may serve a request by the annotations of Namespaces. */
export interface ExplainedGrant {
  /** `Hostname shop.example.com`, or on a divided host `Path shop.example.com/blog/1`. */
  readonly subject: string;
  readonly namespaces: readonly string[];
  /** A hidden `..` leads from one grant into another. */
  readonly isContested?: true;
}
