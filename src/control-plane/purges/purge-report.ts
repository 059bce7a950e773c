import type { CachePurge } from '../apis/infra/cache-purge.js';

/** What came of a CachePurge at one replica. */
export type ReplicaResult =
  | { readonly result: 'Purged'; readonly objects: number }
  /** It cannot be carried out as it is written. */
  | { readonly result: 'Refused'; readonly message: string }
  /** It is tried again. */
  | { readonly result: 'Failed'; readonly message: string };

/** A CachePurge that is over for all replicas. */
export interface FinishedPurge {
  /** Milliseconds since 1970. */
  readonly atMs: number;
  /** Why it was refused. Absent if it was carried out. */
  readonly refusal?: string;
}

/** Reports the results of CachePurges to users. */
export interface PurgeReports {
  finished(purge: CachePurge): FinishedPurge | undefined;
  /** Of this replica. */
  report(purge: CachePurge, result: ReplicaResult): void;
}

/** For when no status is written. The results are in the log. */
export const NO_REPORTS: PurgeReports = { finished: () => undefined, report: () => undefined };
