/** Limits the requests that a backend serves at once. Further requests wait in the order of their arrival. */
export interface Concurrency {
  /** Absent: unlimited. */
  readonly maxRequests?: number;
  readonly queueSize: number;
  readonly queueTimeoutMs: number;
  /** Requests also wait while the backend has no endpoint. */
  readonly waitsForEndpoints: boolean;
}

/** Of all workers of this process. */
export interface QueueCounts {
  /** Requests that hold a slot. */
  readonly active: number;
  readonly waiting: number;
  /** The requests that found no free slot, by how their wait ended. */
  readonly results: Readonly<Record<'admitted' | 'full' | 'timeout' | 'cancelled', number>>;
  readonly waitedSeconds: number;
}

export interface QueueState extends QueueCounts {
  /** See `backendPortOf`. */
  readonly backend: string;
  /** The lowest limit among the routes of the backend. Absent: unlimited. */
  readonly limit?: number;
}
