/**
 * Numbers of one worker that are not bound to a listener, as cells of an array given from outside (a view of shared
 * memory that the main thread reads). Only this worker writes them, so a plain `+=` is enough.
 */
export type Counters = Float64Array;

export const UPSTREAM_CONNECTIONS_ACTIVE = 0;
export const UPSTREAM_CONNECTIONS_TOTAL = 1;
export const UPSTREAM_CONNECT_FAILURES = 2;
export const UPSTREAM_RETRIES_TOTAL = 3;
/** Idle upstream connections closed because they sent bytes unasked. */
export const UPSTREAM_POISONED_TOTAL = 4;
export const TUNNELS_ACTIVE = 5;
/** The steps of range queries that were served from the store, and those fetched from a backend. */
export const STEPS_STORED = 6;
export const STEPS_FETCHED = 7;
/** Range queries over the limits of their policy. */
export const QUERIES_REJECTED = 8;
/** The self-checks of the time series cache, by kind and result. */
export const SERIES_CHECKS = {
  recentSame: 9,
  recentDifferent: 10,
  sampleSame: 11,
  sampleDifferent: 12,
  sampleFailed: 13,
} as const;
/** Requests that were refused because the worker was overloaded. */
export const REQUESTS_SHED = 14;
export const COUNTERS_LENGTH = 15;
