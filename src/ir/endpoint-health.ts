/** How an endpoint of a watched upstream is doing, as all workers see it together. */
export interface EndpointHealth {
  /** `Upstream.key`. */
  readonly upstream: string;
  /** `address:port`. */
  readonly endpoint: string;
  readonly inFlight: number;
  /** How often it was taken out because it failed. */
  readonly ejections: number;
  /** Why it gets nothing, in words for people; undefined: it is in service. */
  readonly problem: string | undefined;
  /** In ms until it is tried again; absent where only a probe brings it back. */
  readonly backInMs?: number;
}

/** An upstream with the endpoints of it that get nothing. */
export interface UpstreamHealth {
  readonly upstream: string;
  readonly endpoints: number;
  readonly out: readonly EndpointHealth[];
  /** So few are left that all of them are used. */
  readonly isPanic: boolean;
}

/** What the engine knows of endpoints that are watched. */
export interface WatchedBackends {
  readonly endpoints: readonly EndpointHealth[];
  /** Those of which an endpoint is out. */
  readonly impaired: readonly UpstreamHealth[];
  /** Called when another endpoint is out, or one is back. */
  onChange: () => void;
}
