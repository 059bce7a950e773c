import type { TracingSpec } from '../apis/gateway/telemetry-policy.js';
import type { BackendTarget } from '../graph/references/resolved-backend.js';
import type { RequestTrace, SpanAttribute } from '../../shared/ir/http-filter.js';
import { type UpstreamNames, authorityOf } from './upstream-request.js';

/** An XTelemetryPolicy that enables tracing. */
export interface PolicyTracing {
  readonly id: string;
  readonly spec: TracingSpec;
  readonly collector: BackendTarget;
}

/** The port that OTLP/gRPC has by convention; OTLP/HTTP has 4318. */
const OTLP_GRPC_PORT = 4317;

export function toTraceFilter(
  { id, spec, collector }: PolicyTracing,
  upstreams: UpstreamNames,
): RequestTrace {
  const {
    provider,
    samplingRate,
    parentBasedSampling,
    serviceName = 'trickster-gateway',
    spanName,
    attributes = [],
  } = spec;
  const isGrpc = collector.protocol === 'h2c' || collector.port === OTLP_GRPC_PORT;
  return {
    type: 'trace',
    tracer: `XTelemetryPolicy/${id}`,
    policy: {
      upstream: upstreams.called(collector, isGrpc),
      isGrpc,
      authority: authorityOf(collector),
      headers: provider?.headers ?? [],
      serviceName,
      sampleRate: shareOf(samplingRate),
      ...(parentBasedSampling?.mode !== 'Disabled' && {
        parentSampleRate: shareOf(parentBasedSampling?.samplingRate),
      }),
      ...(spanName !== undefined && { spanName }),
      attributes: attributes.map(toAttribute),
    },
  };
}

function shareOf({ numerator, denominator } = { numerator: 1, denominator: 1 }): number {
  return numerator / denominator;
}

function toAttribute({
  name,
  sourceType,
  headerName = '',
  literalValue = '',
  attributeKey = '',
}: NonNullable<TracingSpec['attributes']>[number]): SpanAttribute {
  if (sourceType === 'Header') return { name, source: 'header', from: headerName.toLowerCase() };
  return sourceType === 'Attribute'
    ? { name, source: 'attribute', from: attributeKey }
    : { name, source: 'literal', from: literalValue };
}
