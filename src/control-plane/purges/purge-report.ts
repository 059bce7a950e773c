import type { CachePurge } from '../apis/infra/cache-purge.js';

/** What came of a CachePurge at one replica. */
export type ReplicaResult =
  | { readonly result: 'Purged'; readonly objects: number }
  /** It cannot be carried out as it is written. */
  | { readonly result: 'Refused'; readonly message: string }
  /** It is tried again. */
  | { readonly result: 'Failed'; readonly message: string };

/** Reports the results of CachePurges to users. */
export interface PurgeReports {
  /** When it was over for all replicas, in ms since 1970; undefined: it is not. */
  finishedMs(purge: CachePurge): number | undefined;
  /** Of this replica. */
  report(purge: CachePurge, result: ReplicaResult): void;
}

/** For when no status is written. The results are in the log. */
export const NO_REPORTS: PurgeReports = { finishedMs: () => undefined, report: () => undefined };
