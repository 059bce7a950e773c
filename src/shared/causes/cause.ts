/** The error types of `Proxy-Status` (RFC 9209 §2.3) that the gateway sends. */
export type ProxyError =
  | 'connection_limit_reached'
  | 'connection_refused'
  | 'connection_terminated'
  | 'connection_timeout'
  | 'destination_ip_unroutable'
  | 'destination_not_found'
  | 'destination_unavailable'
  | 'dns_error'
  | 'http_protocol_error'
  | 'http_request_denied'
  | 'http_request_error'
  | 'http_response_incomplete'
  | 'http_response_timeout'
  | 'proxy_configuration_error'
  | 'proxy_internal_response'
  | 'tls_certificate_error'
  | 'tls_protocol_error';

/** Why the gateway refuses a request, or ends a stream or connection. Its key in the table is its public name. */
export interface Cause {
  /** The status of the response. Absent if a stream or connection ends without one. */
  readonly status?: number;
  /** The error type in `Proxy-Status`. By default it follows from the status: see `proxyErrorOf`. */
  readonly error?: ProxyError;
  /** What happened, in lower case and without a final period, as logs show it. */
  readonly text: string;
  /** What an operator can do, in full sentences. */
  readonly fix: string;
  /** Replaces a fix that needs a cluster. */
  readonly standaloneFix?: string;
  /** A defense against abuse, which no honest peer triggers. */
  readonly isAbuse?: true;
  /** Logged as a warning, because the client is served and nothing else reveals the problem. */
  readonly isWarning?: true;
  /** Part of normal operation, such as an idle timeout. It is counted, but is logged only at the level `debug`. */
  readonly isRoutine?: true;
}

export type CauseTable = Readonly<Record<string, Cause>>;
