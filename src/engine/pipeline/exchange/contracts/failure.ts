import type { ProxyError } from '../../../../shared/causes/cause.js';
import { CAUSES, type CauseId, type RefusalId, statusOfCause } from '../../../../shared/causes/causes.js';

/** What a refusal may add to its cause, or change. */
export interface FailureOptions {
  /** For settings and services that choose the status. */
  readonly status?: number | undefined;
  /** Response headers: name, value, … */
  readonly fields?: readonly string[] | undefined;
  /** A more exact fix for a fault of the configuration. `status` and the log show it. */
  readonly fix?: string | undefined;
}

/** Why one request fails. */
export interface Failure extends FailureOptions {
  readonly cause: CauseId;
  readonly status: number;
  /** For the logs and `grpc-message`. */
  readonly detail: string;
  /** For `grpc-status`, which otherwise follows from `status`. */
  readonly grpcCode?: number | undefined;
  /** For `Proxy-Status`, if the cause has none. */
  readonly error?: ProxyError | undefined;
}

/** A failure whose cause has a response. */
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
