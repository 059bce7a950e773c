/** The values of nginx's variables for a finished request. The access log and the metrics of ingress-nginx both use them. */
import { parseObjectKey } from '../../../shared/formats/object-keys.js';
import type { AttemptRecord, ExchangeRecord } from '../../pipeline/exchange/exchange-record.js';

const CLOSED_BY_SERVER = 444;
const CLOSED_BY_CLIENT = 499;

/** `$status`. nginx fails a gRPC call with an HTTP error, but does not read the gRPC status of a backend. */
export function nginxStatusOf({ status, termination, grpc }: ExchangeRecord): number {
  if (termination !== 'gateway') return status || CLOSED_BY_CLIENT;
  return grpc?.httpStatus ?? (status || CLOSED_BY_SERVER);
}

/** `$request_length`, which leaves out the bytes of a tunnel. */
export function requestLengthOf({ request, requestBytes, status }: ExchangeRecord): number {
  return request.bytes + (status === 101 ? 0 : requestBytes);
}

/** `$body_bytes_sent`. The bytes of a tunnel may bypass the codec. */
export function bodyBytesSentOf({ status, responseBytes, written }: ExchangeRecord): number {
  return status === 101 ? responseBytes : (written?.bodyBytes ?? 0);
}

/** One value of `$upstream_response_time`, in seconds. */
export function attemptSecondsOf({ startedAt, endedAt }: AttemptRecord, record: ExchangeRecord): number {
  return (Math.min(endedAt || Infinity, record.endedAt) - startedAt) / 1000;
}

/** `$proxy_upstream_name`. A route of the Gateway API gets a name of the same form. */
export function upstreamNameOf({ rule, backend }: ExchangeRecord): string {
  if (rule?.source?.location) return rule.source.location.upstream;
  if (!backend?.upstream) return '-';
  const { namespace, name, section = '' } = parseObjectKey(backend.upstream.key);
  return `${namespace}-${name}-${section}`;
}

/** `$proxy_alternative_upstream_name`, which is empty unless the request went to a canary. */
export function canaryNameOf({ rule, backend }: ExchangeRecord): string {
  const { location, backends = [] } = rule?.source ?? {};
  if (location?.canary === undefined || location.canary === location.upstream) return '';
  return backend?.upstream && backend.upstream.key === backends.at(-1)?.upstream ? location.canary : '';
}
