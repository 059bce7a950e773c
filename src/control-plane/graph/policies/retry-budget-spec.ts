/** GEP-3388: how many of the requests to a backend may be retries. */
export interface RetryBudgetSpec {
  readonly percent: number;
  readonly intervalMs: number;
  readonly minRetriesPerSecond: number;
}
