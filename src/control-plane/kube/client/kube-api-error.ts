import { OperatorError, type ErrorCode } from '../../../shared/util/errors.js';
import { listAt, numberAt, textAt } from './json.js';

export interface KubeApiFailure {
  /** HTTP status, 0 when no response came. */
  readonly status: number;
  /** `reason` of the API server's Status object, for example `Expired` or `AlreadyExists`. */
  readonly reason: string;
  /** From the `Retry-After` header or the Status details. */
  readonly retryAfterMs?: number;
  /** Additional reasons from the Status details, for example `NamespaceTerminating`. */
  readonly details?: readonly string[];
  readonly cause?: unknown;
}

/** A request that the API server rejected or never responded to. */
export class KubeApiError extends OperatorError {
  readonly status: number;
  readonly reason: string;
  readonly retryAfterMs: number | undefined;
  readonly #details: readonly string[];

  constructor(message: string, failure: KubeApiFailure) {
    super(codeOf(failure.status), message, { cause: failure.cause });
    this.status = failure.status;
    this.reason = failure.reason;
    this.retryAfterMs = failure.retryAfterMs;
    this.#details = failure.details ?? [];
  }

  /** Whether the request failed because its namespace is being deleted. */
  get isOfLeavingNamespace(): boolean {
    return this.#details.includes('NamespaceTerminating');
  }
}

/** A watch that cannot resume from its position, although the connection may be fine. It needs a new list. */
export class WatchBrokenError extends OperatorError {
  constructor(
    /** Label of the error metric. */
    readonly reason: 'malformed' | 'error-event' | 'no-version' | 'restored',
    message: string,
  ) {
    super('ERR_WATCH_BROKEN', message);
  }
}

/**
 * Creates the error for an unsuccessful response. `body` is a Status object if it came from the API server.
 */
export function refusal(request: string, status: number, body: unknown, retryAfter?: string): KubeApiError {
  const reason = textAt(body, 'reason') ?? '';
  const message = textAt(body, 'message') ?? `status ${status}`;
  const seconds = Number(retryAfter ?? numberAt(body, 'details', 'retryAfterSeconds') ?? NaN);
  return new KubeApiError(`${request}: ${message}`, {
    status,
    reason: reason === '' ? String(status) : reason,
    details: listAt(body, 'details', 'causes').flatMap((cause) => textAt(cause, 'reason') ?? []),
    ...(Number.isFinite(seconds) && seconds >= 0 ? { retryAfterMs: seconds * 1000 } : {}),
  });
}

export function isStatus(error: unknown, status: number): error is KubeApiError {
  return error instanceof KubeApiError && error.status === status;
}

function codeOf(status: number): ErrorCode {
  if (status === 410) return 'ERR_WATCH_EXPIRED';
  if (status === 409) return 'ERR_CONFLICT';
  return 'ERR_API';
}

/** Resolves with undefined if the API server responds with 404. */
export async function unlessNotFound<T>(request: Promise<T>): Promise<T | undefined> {
  try {
    return await request;
  } catch (error) {
    if (isStatus(error, 404)) return undefined;
    throw error;
  }
}
