import { isExhaustion } from '../../../transport/transport-faults.js';
import type { UpstreamEndpoint } from '../../../../shared/ir/upstream.js';
import type { ClientTlsOptions, ConnectOptions, TransportError } from '../../../transport/transport.js';

/** How a connector opens its connections. */
export interface ConnectSettings {
  readonly endpoint: UpstreamEndpoint;
  /** Time in ms to open a connection. */
  readonly connectTimeoutMs: number;
  readonly tls?: ClientTlsOptions | undefined;
}

/** `limitMs` is the `connectLimitMs` of the request that needs the connection. */
export function connectOptionsOf(
  { endpoint, connectTimeoutMs, tls }: ConnectSettings,
  limitMs = Infinity,
): ConnectOptions {
  return { ...endpoint, timeoutMs: Math.min(connectTimeoutMs, limitMs), ...(tls && { tls }) };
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
