import { isExhaustion } from '../../../transport/transport-faults.js';
import type { UpstreamEndpoint } from '../../../../shared/ir/upstream.js';
import type { ClientTlsOptions, ConnectOptions, TransportError } from '../../../transport/transport.js';
import type { ConnectLimits } from '../backend/upstream.js';

/** How a connector opens its connections. */
export interface ConnectSettings {
  readonly endpoint: UpstreamEndpoint;
  /** Time in ms to open a connection. */
  readonly connectTimeoutMs: number;
  readonly tls?: ClientTlsOptions | undefined;
}

export function connectOptionsOf(
  { endpoint, connectTimeoutMs, tls }: ConnectSettings,
  { connectLimitMs = Infinity, timeoutMs = 0 }: ConnectLimits = {},
): ConnectOptions {
  return {
    ...endpoint,
    timeoutMs: Math.min(connectTimeoutMs, connectLimitMs),
    ...(timeoutMs > 0 && { requestTimeoutMs: timeoutMs }),
    ...(tls && { tls }),
  };
}

/** Classifies the error of a failed connection attempt as a kind of `UpstreamFailure`. */
export function connectFailureOf(
  error: TransportError | undefined,
  hasTls: boolean,
): 'connect' | 'exhausted' | 'tls' {
  if (error && isExhaustion(error)) return 'exhausted';
  if (!hasTls || !error) return 'connect';
  return /^E[A-Z]+$/.test(error.code) ? 'connect' : 'tls';
}
