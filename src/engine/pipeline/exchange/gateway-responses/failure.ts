import type { ProxyError } from '../../../../shared/causes/cause.js';
import { CAUSES, type CauseId, type RefusalId, statusOfCause } from '../../../../shared/causes/causes.js';

/** Optional additions to the error response that a cause produces by default. */
export interface FailureOptions {
  /** Overrides the cause's default status, for example with one from a policy or an authorization service. */
  readonly status?: number | undefined;
  /** Response headers: name, value, … */
  readonly fields?: readonly string[] | undefined;
  /**
   * Advice for correcting a configuration error, more specific than the cause's own. The `status` command and
   * the log show it.
   */
  readonly fix?: string | undefined;
}

/** Why one request fails. */
export interface Failure extends FailureOptions {
  readonly cause: CauseId;
  readonly status: number;
  /**
   * The explanation for the logs. gRPC clients get it in `grpc-message`. Other clients may get it in the body
   * of a 413 or of a rejection by a backend check.
   */
  readonly detail: string;
  /** For `grpc-status`, which otherwise follows from `status`. */
  readonly grpcCode?: number | undefined;
  /** The error type for the `Proxy-Status` header (RFC 9209), if the cause defines none. */
  readonly error?: ProxyError | undefined;
}

/** A failure for which the gateway sends an error response, rather than only closing the connection. */
export interface RefusalFailure extends Failure {
  readonly cause: RefusalId;
}

export function failureOf(
  cause: RefusalId,
  detail = CAUSES[cause].text,
  { status = statusOfCause(cause), fields, fix }: FailureOptions = {},
): RefusalFailure {
  return { cause, status, detail, fields, fix };
}
