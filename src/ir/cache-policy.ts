/** The query API of a time series backend. */
export type ProviderName = 'prometheus' | 'influxdb' | 'clickhouse' | 'graphite';

/**
 * Trickster's modes for time ranges that are not aligned to the step. `truncate` moves both ends back to the
 * previous step, and `drop` returns only whole steps. The other modes return exactly the requested range.
 */
export type StepAlignment = 'truncate' | 'drop' | 'partial' | 'partial_start' | 'partial_end' | 'off';

/**
 * The effective TricksterCachePolicy of a rule or backend, after class parameters, Gateway, route, rule, Service
 * and port were merged field by field.
 */
export interface CachePolicy {
  /** Derived from the content, so equal policies share a key. */
  readonly key: string;
  readonly handler: 'proxy' | 'proxycache';
  /** The query API of the backend. Its range queries are served from cached series. */
  readonly provider?: ProviderName;
  /** How long the newest points of a series may still change, in ms. */
  readonly volatileMs?: number;
  /** How long stored points are used, in ms. */
  readonly seriesTtlMs?: number;
  /** Older points are not stored. The limits are an age in ms and a number of steps before now. */
  readonly retentionMs?: number;
  readonly retentionPoints?: number;
  /** While the backend is down, serve the cached part with a warning. */
  readonly servePartial?: boolean;
  /** Range queries that are longer, or have more steps, are rejected. 0 means no limit. */
  readonly maxQueryRangeMs?: number;
  readonly maxQueryPoints?: number;
  /** Whether the start and end of a range query are aligned to the step. Default: `off`. */
  readonly stepAlignment?: StepAlignment;
  /** Name of a cache of the configuration file. */
  readonly cacheName: string;
  /** Name of a negative cache of the configuration file: status code → lifetime. */
  readonly negativeCacheName?: string;
  /** Upper bound of a stored response's freshness, in ms. */
  readonly maxTtlMs?: number;
  /** The TTL in ms of successful responses that specify none. */
  readonly defaultTtlMs?: number;
  /** The TTL in ms of successful responses, regardless of what they specify. */
  readonly overrideTtlMs?: number;
  /** The lower bound in ms for the TTL that successful responses specify. */
  readonly minTtlMs?: number;
  /** Status → TTL in ms, regardless of what the response specifies. */
  readonly statusTtls?: Readonly<Record<string, number>>;
  /** Share of the time since Last-Modified that a response without a lifetime is fresh for; absent or 0: none. */
  readonly heuristicPercent?: number;
  /** Longest lifetime in ms that comes of it; absent: a day. */
  readonly heuristicMaxMs?: number;
  /** What backends say that send no stale-while-revalidate or stale-if-error (RFC 5861), in ms. */
  readonly staleWhileRevalidateMs?: number;
  readonly staleIfErrorMs?: number;
  /** Responses that stale-if-error is about; absent: 500, 502, 503 and 504. */
  readonly staleIfErrorCodes?: readonly number[];
  /** Whether it is also about backends that cannot be reached; absent: yes. */
  readonly serveOnOriginDown?: boolean;
  /** Clients whose Cache-Control and Pragma count: all, or those with these addresses or in these networks; absent: all. */
  readonly reloadsFrom?: 'all' | readonly string[];
  /** Requests that are left to the backend: with one of these cookies (`a*`: all that begin with it) or fields. */
  readonly bypassCookies?: readonly string[];
  readonly bypassHeaders?: readonly string[];
  /** Responses that set a cookie are stored without it; absent: they are not stored. */
  readonly storesWithoutCookies?: boolean;
  /** How long a backend may take to begin its response, in ms; 0 means none. */
  readonly timeoutMs?: number;
  /** Query parameters in the key; absent means the whole query string. */
  readonly keyQuery?: KeyQuery;
  /** Request fields in the key, lower case. */
  readonly keyHeaders: readonly string[];
  readonly keyCookies?: readonly string[];
  /** The scope in which responses to authenticated requests are shared. Default: `private`. */
  readonly keyAuthenticated?: 'private' | 'per-user' | 'shared';
  /** `ignore`: of the request fields that Vary names only Accept-Encoding makes variants. */
  readonly vary?: 'honor' | 'ignore';
  readonly requestHeaders: readonly HeaderOperation[];
  /** Applied before it is decided whether a response may be stored. */
  readonly responseHeaders: readonly HeaderOperation[];
  /** What becomes of the backend's Access-Control fields; absent: they stay. */
  readonly corsMode?: 'preserve' | 'merge' | 'replace' | 'disable';
  readonly corsHeaders?: readonly HeaderOperation[];
  readonly collapsedForwarding: 'basic' | 'progressive' | 'off';
  /**
   * How long a collapsed request waits for the shared response before it fetches its own, in ms. Default: as
   * long as it would wait for its own response.
   */
  readonly collapseWaitMs?: number;
  /** How long requests for a key are not collapsed after an uncacheable response, in ms. */
  readonly hitForMissMs?: number;
  /** Larger responses are not stored. */
  readonly maxObjectBytes?: number;
  /** Response fields that have tags, in lower case; absent: those of the cache. */
  readonly tagHeaders?: readonly string[];
  /** Whether clients see `X-Trickster-Result`. */
  readonly resultHeader: 'expose' | 'hide';
  /** Whether it says why, from which cache and under which key. */
  readonly explain?: boolean;
}

/** Which query parameters are in the key: those named, or all but those named. */
export interface KeyQuery {
  readonly mode: 'include' | 'exclude';
  /** One that ends with `*` stands for all that begin so. */
  readonly names: readonly string[];
  /** Their order makes no difference. */
  readonly isSorted: boolean;
}

/** One of `Name: v` (set), `+Name: v` (append), `-Name` (remove); at most one for each name. */
export interface HeaderOperation {
  readonly operation: 'set' | 'append' | 'remove';
  readonly name: string;
  /** Absent for `remove`. */
  readonly value?: string;
}
