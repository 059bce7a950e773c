import type { Reachability } from './reachability.js';
import { type AttemptOutcome, isIdempotent, isUnanswered, statusOf } from './retry-rules.js';

interface FailedAttempt extends Pick<AttemptOutcome, 'failure' | 'method' | 'reused'> {
  readonly sentAt: number;
}

/** Records what the failure of a completely sent request says about its endpoint. */
export function reportFailure(
  endpoint: Reachability | undefined,
  { failure, method, reused, sentAt }: FailedAttempt,
): void {
  if (!endpoint) return;
  const { kind, isLocal } = failure;
  if (isUnanswered(failure, reused)) endpoint.unanswered(kind === 'timeout' ? sentAt : Infinity);
  else if (kind === 'early' && !isIdempotent(method)) endpoint.doubt();
  // An invalid response is still a response: the endpoint is not silent.
  else if (kind === 'protocol' && !isLocal) endpoint.responded(statusOf(failure));
}
