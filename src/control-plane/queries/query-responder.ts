import type { TricksterQuery } from '../apis/infra/trickster-query.js';
import type { QueryResponse } from './query-status.js';

/** Returns the response that is due, if any. One of up to `maxBytes` characters is sure to fit. */
export type NextResponse = (maxBytes: number) => QueryResponse | undefined;

/** Produces the responses of this replica. */
export interface QueryResponder {
  /** False until a configuration is served. */
  readonly isReady: boolean;
  /** Whether other installations of the gateway may respond too. */
  readonly isOneOfSeveral: boolean;
  /** Resolves with undefined if another installation serves the namespace. `signal` aborts when the query ends. */
  start(query: TricksterQuery, signal: AbortSignal): Promise<NextResponse | undefined>;
}
