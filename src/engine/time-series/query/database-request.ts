import type { StepAlignment } from '../../../shared/ir/cache-policy.js';

/** A request as its backend will get it. */
export interface QueryRequest {
  readonly method: string;
  /** Without the query string. */
  readonly path: string;
  /** The query string, without `?`. */
  readonly search: string;
  /** In lower case; '' when there is none. */
  readonly contentType: string;
  readonly body: Buffer | undefined;
  /** The policy's handling of windows that are not aligned to the steps. */
  readonly stepAlignment?: StepAlignment;
  /** When the request arrived, in ms since the Unix epoch. This is the value of `now()` in the query. */
  readonly requestedAtMs: number;
}
