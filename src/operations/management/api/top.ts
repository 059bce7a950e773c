/** The JSON of `/trickster/top`, which has one {@link ReplicaTop} for each replica. */
export interface ReplicaTop {
  readonly replica: string;
  /** The period that is counted, which ends now. */
  readonly seconds: number;
  /** The pairs that had requests in that period. */
  readonly pairs: readonly TopPair[];
}

/** What the clients of a route got for one of its backends. */
export interface TopPair {
  /** `other` for all pairs beyond the limit of the counters. */
  readonly route: string;
  /** `''` for requests that ended before a backend was chosen. */
  readonly backend: string;
  readonly requests: number;
  readonly clientErrors: number;
  readonly serverErrors: number;
  /** Requests to rules with caching enabled, and those of them that were hits without a revalidation. */
  readonly cacheRequests: number;
  readonly cacheHits: number;
  readonly sentBytes: number;
  /** One for each of `RESPONSE_BUCKETS`, and one for slower requests. Not cumulative. */
  readonly durationBuckets: readonly number[];
}

/** The result has the route and backend of `a`. */
export function combinePairs(a: TopPair, b: TopPair, operation: (a: number, b: number) => number): TopPair {
  return {
    route: a.route,
    backend: a.backend,
    requests: operation(a.requests, b.requests),
    clientErrors: operation(a.clientErrors, b.clientErrors),
    serverErrors: operation(a.serverErrors, b.serverErrors),
    cacheRequests: operation(a.cacheRequests, b.cacheRequests),
    cacheHits: operation(a.cacheHits, b.cacheHits),
    sentBytes: operation(a.sentBytes, b.sentBytes),
    durationBuckets: a.durationBuckets.map((count, i) => operation(count, b.durationBuckets[i] ?? 0)),
  };
}
