import { performance } from 'node:perf_hooks';

import type { Span } from '../../telemetry/tracing/span.js';
import type { ExchangeRecord } from '../exchange/exchange-record.js';
import type { TraceContext } from '../exchange/message/trace-context.js';

/** A span for the request, and one for the backend where it was asked. Attributes are those of OpenTelemetry for HTTP. */
export function spansOf(record: ExchangeRecord, trace: TraceContext): readonly Span[] {
  const request = requestSpan(record, trace);
  return record.attempts === 0 ? [request] : [request, backendSpan(record, trace)];
}

function requestSpan(record: ExchangeRecord, { traceId, spanId, parentId }: TraceContext): Span {
  const { client, request, originalMethod, originalPath, rule, status } = record;
  const queryAt = originalPath.indexOf('?');
  const path = queryAt < 0 ? originalPath : originalPath.slice(0, queryAt);
  const failure = failureOf(record);
  return {
    traceId,
    spanId,
    ...(parentId !== undefined && { parentId }),
    name: 'request',
    kind: 'server',
    ...timesOf(record.startedAt, record.endedAt),
    attributes: {
      'http.request.method': originalMethod,
      'url.scheme': client.scheme,
      'url.path': path,
      'server.address': client.authority,
      'client.address': client.address,
      'network.protocol.version': request.protocol,
      'http.response.status_code': status,
      'router.path': rule?.route ?? '',
      ...(record.cacheResult !== '' && { 'cache.status': record.cacheResult }),
    },
    ...(failure !== undefined && { failure }),
  };
}

/** The last attempt: earlier ones had no response that counts. */
function backendSpan(record: ExchangeRecord, { traceId, spanId, backendSpanId }: TraceContext): Span {
  const { backend, endpoint, attempts, upstreamStartedAt, upstreamHeadAt, endedAt } = record;
  const hasResponded = upstreamHeadAt > 0;
  return {
    traceId,
    spanId: backendSpanId,
    parentId: spanId,
    name: 'ProxyRequest',
    kind: 'client',
    ...timesOf(upstreamStartedAt, endedAt),
    attributes: {
      'backend.name': backend?.upstream?.key ?? '',
      ...(endpoint && { 'server.address': endpoint.address, 'server.port': endpoint.port }),
      'http.request.resend_count': attempts - 1,
      ...(hasResponded && { 'backend.head_ms': upstreamHeadAt - upstreamStartedAt }),
    },
    ...(!hasResponded && { failure: record.detail }),
  };
}

function failureOf({ status, termination, detail }: ExchangeRecord): string | undefined {
  return status >= 500 || termination === 'upstream' || termination === 'timeout' ? detail : undefined;
}

function timesOf(startedAt: number, endedAt: number): Pick<Span, 'startMs' | 'endMs'> {
  return { startMs: performance.timeOrigin + startedAt, endMs: performance.timeOrigin + endedAt };
}
