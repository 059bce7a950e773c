import { isExhaustion } from '../../transport/transport-faults.js';
import type { TransportError } from '../../transport/transport.js';

/** Classifies the error of a failed connection attempt as a kind of `UpstreamFailure`. */
export function connectFailureOf(
  error: TransportError | undefined,
  hasTls: boolean,
): 'connect' | 'exhausted' | 'tls' {
  if (error && isExhaustion(error)) return 'exhausted';
  if (!hasTls || !error) return 'connect';
  return /^E[A-Z]+$/.test(error.code) ? 'connect' : 'tls';
}
