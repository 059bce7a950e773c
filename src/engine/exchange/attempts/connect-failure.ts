import { isExhaustion } from '../../wire/wire-faults.js';
import type { WireError } from '../../wire/wire.js';

/** Why a connection could not be made, as a kind of `UpstreamFailure`. */
export function connectFailureOf(
  error: WireError | undefined,
  hasTls: boolean,
): 'connect' | 'exhausted' | 'tls' {
  if (error && isExhaustion(error)) return 'exhausted';
  if (!hasTls || !error) return 'connect';
  return /^E[A-Z]+$/.test(error.code) ? 'connect' : 'tls';
}
