/** Names the cause of a failed attempt. */
import { CAUSES, type RefusalId } from '../../../../shared/causes/causes.js';
import type { TransportError } from '../../../transport/transport.js';
import type { Failure } from '../gateway-responses/failure.js';
import type { UpstreamFailure } from '../backend/upstream-failure.js';
import { statusOf } from './retry-rules.js';

const BY_KIND: Readonly<Record<UpstreamFailure['kind'], RefusalId>> = {
  connect: 'backend-connect-failed',
  exhausted: 'no-sockets',
  tls: 'backend-tls',
  unsupported: 'backend-invalid-response',
  early: 'backend-closed',
  timeout: 'backend-timeout',
  protocol: 'backend-invalid-response',
  truncated: 'backend-incomplete-response',
};

/** More specific causes for connect failures, by system error code. */
const CONNECT_CAUSES: readonly (readonly [RegExp, RefusalId])[] = [
  [/^ECONNREFUSED$/, 'backend-refused'],
  [/^ETIMEDOUT$/, 'backend-connect-timeout'],
  [/^(?:ENOTFOUND$|EAI_)/, 'backend-dns'],
  [/UNREACH$/, 'backend-unroutable'],
];

/** Returns the cause to report for a connection that could not be opened. */
export function connectCauseOf(kind: UpstreamFailure['kind'], error: TransportError | undefined): RefusalId {
  if (!error || kind === 'exhausted') return BY_KIND[kind];
  // OpenSSL has dozens of error codes for certificates, so match their wording instead of listing them.
  if (kind === 'tls' && /cert|verify/i.test(error.code + error.message)) return 'backend-certificate';
  return CONNECT_CAUSES.find(([pattern]) => pattern.test(error.code))?.[1] ?? BY_KIND[kind];
}

const GRPC_CANCELLED = 1;
const GRPC_UNAVAILABLE = 14;

/** What the client gets if no further attempt follows. */
export function failureOfAttempt(failure: UpstreamFailure, status = statusOf(failure)): Failure {
  const general = BY_KIND[failure.kind];
  const { cause = general, detail } = failure;
  // grpc-js cancels its calls when it shuts down, but clients retry only UNAVAILABLE, so report that. Outlier
  // ejection still sees CANCELLED, because any client can cause that reset with a short deadline.
  const grpcCode = failure.grpcCode === GRPC_CANCELLED ? GRPC_UNAVAILABLE : failure.grpcCode;
  return { cause, status, detail, grpcCode, error: CAUSES[cause].error ?? CAUSES[general].error };
}
