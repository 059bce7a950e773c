import type { StepAlignment } from '../../../ir/cache-policy.js';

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
  /** What the policy says of windows that are not on the steps. */
  readonly stepAlignment?: StepAlignment;
  /** When it came, in ms since 1970: what `now()` means in it. */
  readonly requestedAtMs: number;
}
