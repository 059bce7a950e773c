/**
 * `Proxy-Status` (RFC 9209) for the errors that the gateway generates. Anyone can read it, so it has the error type only:
 * no `next-hop` and no `details`, which would reveal internal addresses (§4).
 */
import { proxyErrorOf, type RefusalId, statusOfCause } from '../../../../shared/causes/causes.js';
import type { UpstreamFailure } from '../contracts/upstream.js';

export const PROXY_STATUS = 'proxy-status';

/** The value of the header. `status` is the one that is sent. */
export function proxyStatusOf(cause: RefusalId, status = statusOfCause(cause)): string {
  return withError(proxyErrorOf(cause, status));
}

export type RefusalCause = 'request' | 'no-route' | 'configuration' | 'no-endpoint';

/** For an error that no attempt at a backend has caused. */
export function refusalStatus(status: number, cause: RefusalCause = 'request'): string {
  if (status === 500 || cause === 'configuration') return withError('proxy_configuration_error');
  if (cause === 'no-endpoint') return withError('destination_unavailable');
  if (cause === 'no-route' && status === 404) return withError('destination_not_found');
  if (status === 401 || status === 403) return withError('http_request_denied');
  return withError(status >= 400 && status < 500 ? 'http_request_error' : 'proxy_internal_response');
}

/** The fields for a refusal other than 500 that the configuration causes. It is then reported like a 500. */
export const MISCONFIGURED: readonly string[] = [PROXY_STATUS, refusalStatus(500)];

export const FIX_SEPARATOR = '. Fix: ';

/** The detail of such a refusal. `status` and the log show both parts. */
export function withFix(cause: string, fix: string): string {
  return cause + FIX_SEPARATOR + fix;
}

export function failureStatus(failure: UpstreamFailure): string {
  return withError(errorTypeOf(failure));
}

/** By the code or text that the transport reported. */
const CONNECT_ERRORS: readonly (readonly [RegExp, string])[] = [
  [/ECONNREFUSED|connection refused/, 'connection_refused'],
  [/ETIMEDOUT|timed out/, 'connection_timeout'],
  [/ENOTFOUND|EAI_/, 'dns_error'],
  [/UNREACH|unreachable/, 'destination_ip_unroutable'],
];

function errorTypeOf({ kind, detail }: UpstreamFailure): string {
  switch (kind) {
    case 'connect':
      return CONNECT_ERRORS.find(([pattern]) => pattern.test(detail))?.[1] ?? 'destination_unavailable';
    case 'tls':
      return /cert|verify/i.test(detail) ? 'tls_certificate_error' : 'tls_protocol_error';
    case 'exhausted':
      return 'connection_limit_reached';
    case 'early':
      return 'connection_terminated';
    case 'timeout':
      return 'http_response_timeout';
    case 'protocol':
      return 'http_protocol_error';
    case 'truncated':
      return 'http_response_incomplete';
  }
}

function withError(type: string): string {
  return `trickster-gateway; error=${type}`;
}
