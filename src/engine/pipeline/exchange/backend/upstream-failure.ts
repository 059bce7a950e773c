import type { CauseId } from '../../../../shared/causes/causes.js';

/**
 * - `connect`: the connection was refused, unreachable or timed out, or an HTTP/2 backend refused the stream.
 *   The backend has not processed the request.
 * - `exhausted`: the gateway has no socket left to connect with, which is no fault of the endpoint.
 * - `tls`: the handshake or the verification of the certificate failed; no byte of the request was sent.
 * - `unsupported`: the endpoint cannot take this kind of request, so it was not sent.
 * - `early`: the connection or stream ended before the first byte of a response.
 * - `timeout`: the backend did not respond in time.
 * - `protocol`: the response breaks its framing.
 * - `truncated`: the connection or stream ended within the response.
 */
export interface UpstreamFailure {
  readonly kind:
    'connect' | 'exhausted' | 'tls' | 'unsupported' | 'early' | 'timeout' | 'protocol' | 'truncated';
  /** More exact than the cause that `kind` implies. The exchange reports it if the request fails. */
  readonly cause?: CauseId | undefined;
  /** For the access log and `grpc-message`: `ECONNREFUSED`, `bad chunk size`, … */
  readonly detail: string;
  /** The gateway itself ended the request, so the endpoint is not at fault. */
  readonly isLocal?: boolean;
  /** The request is retried as if the endpoint had dropped it. By default, one that the gateway has ended is not. */
  readonly mayRetry?: true;
  /** The status of a response that failed before its head was delivered. */
  readonly status?: number | undefined;
  /** The status of a gRPC call that the backend has reset. */
  readonly grpcCode?: number | undefined;
  /**
   * The request body sent so far, for a retry. Set only if the stream kept a copy and the backend processed
   * none of it.
   */
  readonly unsentBody?: Buffer | undefined;
}
