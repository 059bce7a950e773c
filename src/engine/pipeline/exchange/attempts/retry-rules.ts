import type { RetryPolicy } from '../../../../shared/ir/upstream.js';
import type { UpstreamFailure } from '../backend/upstream-failure.js';
import { LOOP_DETECTED } from '../message/cdn-loop.js';

/** The delay before a retry if the policy specifies none. */
export const DEFAULT_BACKOFF_MS = 25;
/**
 * How many other endpoints are tried immediately after a connection failure, unless a policy says otherwise.
 */
const MAX_FAILOVERS = 2;
/** The largest request body that is buffered for a retry. */
const MAX_REPLAY_BYTES = 64 * 1024;

/** Methods that change nothing (RFC 9110 section 9.2.1). */
const SAFE: ReadonlySet<string> = new Set(['GET', 'HEAD', 'OPTIONS', 'TRACE']);
/** Methods that may be sent twice (RFC 9110 section 9.2.2). */
const IDEMPOTENT: ReadonlySet<string> = new Set([...SAFE, 'PUT', 'DELETE']);

/** The facts about a failed attempt. */
export interface AttemptOutcome {
  readonly failure: UpstreamFailure;
  readonly method: string;
  /** The caller knows that the request changes nothing, whatever its method. */
  readonly isQuery?: boolean | undefined;
  /** The connection had served another request. */
  readonly reused: boolean;
  /**
   * The attempts made by policy or at the next endpoint, including the failed one. Replacing a dead connection does
   * not count.
   */
  readonly attempts: number;
  /** The request was already resent once because a pooled connection had closed. */
  readonly replaced: boolean;
}

/**
 * - `give-up`: the client gets an error.
 * - `replace`: retry at once on a new connection to the same endpoint, because the old one was already dead.
 * - `next-endpoint`: retry at once at another endpoint, because nothing was sent yet or an idempotent request was dropped.
 * - `retry`: retry after the policy's backoff.
 */
export type RetryDecision = 'give-up' | 'replace' | 'next-endpoint' | 'retry';

export function isSafe(method: string): boolean {
  return SAFE.has(method);
}

export function isIdempotent(method: string): boolean {
  return method === 'GET' || IDEMPOTENT.has(method);
}

/** The number of attempts that a request has, including the first. */
export function attemptsOf(policy: RetryPolicy | undefined): number {
  return 1 + (policy?.attempts ?? MAX_FAILOVERS);
}

interface BegunAttempt {
  readonly policy: RetryPolicy | undefined;
  readonly method: string;
  readonly reused: boolean;
}

/**
 * Whether another attempt is possible, so that the request body must be buffered. Without a policy, a
 * non-idempotent request is buffered only on a new connection, which may still fail to open.
 */
export function mayReplay(
  { bytes, done }: { readonly bytes: number; readonly done: boolean },
  { policy, method, reused }: BegunAttempt,
): boolean {
  if (done && bytes === 0) return false;
  return bytes <= MAX_REPLAY_BYTES && (policy !== undefined || !reused || isIdempotent(method));
}

/** What to do after a failed attempt whose request can be sent again. */
export function decideRetry(policy: RetryPolicy | undefined, outcome: AttemptOutcome): RetryDecision {
  const { failure, attempts } = outcome;
  if (failure.kind === 'early' && outcome.reused && !outcome.replaced && isRepeatable(outcome)) {
    return 'replace';
  }
  if (attempts >= attemptsOf(policy)) return 'give-up';
  if (!isRetriable(outcome)) return 'give-up';
  if (policy && failure.kind !== 'unsupported') return 'retry';
  return failsOverFreely(failure) || isDropped(failure) ? 'next-endpoint' : 'give-up';
}

/**
 * GEP-1731: connection errors and timeouts are retried regardless of the codes. However, a backend that has
 * not responded may still have processed the request (RFC 9110 section 9.2.2).
 */
function isRetriable(outcome: AttemptOutcome): boolean {
  const { failure } = outcome;
  if (isUnsent(failure)) return true;
  return (failure.kind === 'timeout' || isDropped(failure)) && isRepeatable(outcome);
}

/** Whether a request may be sent again although an endpoint may have processed it. */
export function isRepeatable({ method, isQuery }: Pick<AttemptOutcome, 'method' | 'isQuery'>): boolean {
  return isQuery === true || isIdempotent(method);
}

/** Whether no connection could be opened to the endpoint, although the gateway has sockets. */
export function isUnreachable(kind: UpstreamFailure['kind'] | undefined): boolean {
  return kind === 'connect' || kind === 'tls';
}

/** Whether nothing was sent, and another endpoint may take the request. */
export function failsOverFreely({ kind }: UpstreamFailure): boolean {
  return isUnreachable(kind) || kind === 'unsupported';
}

/** Whether the attempt has ended without a usable response, and another one may get it. */
function isDropped({ kind, isLocal, mayRetry }: UpstreamFailure): boolean {
  return (mayRetry ?? isLocal !== true) && (kind === 'early' || kind === 'protocol' || kind === 'truncated');
}

/** Whether the attempt failed before anything was sent. */
export function isUnsent(failure: UpstreamFailure): boolean {
  return failsOverFreely(failure) || failure.kind === 'exhausted';
}

/**
 * Whether a response with this status is retried. The backend may have processed the request, so it must be
 * idempotent, unless the policy says otherwise (RFC 9110 section 9.2.2).
 */
export function isRetriedStatus(
  policy: RetryPolicy | undefined,
  {
    status,
    method,
    attempts,
  }: { readonly status: number; readonly method: string; readonly attempts: number },
): boolean {
  if (!policy || attempts > policy.attempts || !policy.codes.includes(status)) return false;
  // Never retry 508 Loop Detected, because the retries would multiply at each hop of the loop.
  if (status === LOOP_DETECTED) return false;
  return policy.allMethods === true || isIdempotent(method);
}

/** The default status for the client. A failed connection results in 503, where nginx would send 502. */
export function statusOf(failure: UpstreamFailure): number {
  switch (failure.kind) {
    case 'timeout':
      return 504;
    case 'unsupported':
    case 'protocol':
    case 'truncated':
      return 502;
    default:
      return 503;
  }
}
