/** The health of an endpoint of a watched upstream, across all workers. */
export interface EndpointHealth {
  /** `Upstream.key`. */
  readonly upstream: string;
  /** `address:port`. */
  readonly endpoint: string;
  readonly inFlight: number;
  /** How often it was ejected because of failures. */
  readonly ejections: number;
  /** Why it gets no traffic, as human-readable text. Undefined if it is in service. */
  readonly problem: string | undefined;
  /** The time in ms until it is tried again. Absent if only a probe can restore it. */
  readonly backInMs?: number;
}

/** An upstream with its endpoints that get no traffic. */
export interface UpstreamHealth {
  readonly upstream: string;
  readonly endpoints: number;
  readonly out: readonly EndpointHealth[];
  /** Panic mode: so few endpoints are healthy that all are used. */
  readonly isPanic: boolean;
}

/** The engine's view of the health of watched endpoints. */
export interface WatchedBackends {
  readonly endpoints: readonly EndpointHealth[];
  /** The upstreams that have an unhealthy or ejected endpoint. */
  readonly impaired: readonly UpstreamHealth[];
  /** Called when an endpoint leaves or returns to service. */
  onChange: () => void;
}
