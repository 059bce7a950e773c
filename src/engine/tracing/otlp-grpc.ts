import type { Span } from '../../shared/telemetry/tracing/span.js';
import { ProtoWriter } from '../filters/external-auth/protobuf.js';

const KINDS = { internal: 1, server: 2, client: 3 } as const;
const STATUS_ERROR = 2;

/** An `ExportTraceServiceRequest` as one gRPC message. The field numbers are those of opentelemetry-proto v1. */
export function toOtlpGrpc(spans: readonly Span[], resource: Span['attributes']): Buffer {
  const scopeSpans = new ProtoWriter().message(1, new ProtoWriter().text(1, 'trickster-gateway'));
  for (const span of spans) scopeSpans.message(2, toSpan(span));
  const resourceSpans = new ProtoWriter()
    .message(1, withAttributes(new ProtoWriter(), 1, resource))
    .message(2, scopeSpans);
  const message = new ProtoWriter().message(1, resourceSpans).finish();
  const prefix = Buffer.alloc(5);
  prefix.writeUInt32BE(message.length, 1);
  return Buffer.concat([prefix, message]);
}

function toSpan(span: Span): ProtoWriter {
  const writer = new ProtoWriter()
    .bytes(1, Buffer.from(span.traceId, 'hex'))
    .bytes(2, Buffer.from(span.spanId, 'hex'))
    .text(3, span.traceState ?? '')
    .bytes(4, Buffer.from(span.parentId ?? '', 'hex'))
    .text(5, span.name)
    .number(6, KINDS[span.kind])
    .fixed64(7, toNanoseconds(span.startMs))
    .fixed64(8, toNanoseconds(span.endMs));
  withAttributes(writer, 9, span.attributes);
  return span.failure === undefined
    ? writer
    : writer.message(15, new ProtoWriter().text(2, span.failure).number(3, STATUS_ERROR));
}

function toNanoseconds(ms: number): bigint {
  return BigInt(Math.round(ms * 1000)) * 1000n;
}

function withAttributes(writer: ProtoWriter, field: number, attributes: Span['attributes']): ProtoWriter {
  for (const [key, value] of Object.entries(attributes))
    writer.message(field, new ProtoWriter().text(1, key).message(2, toValue(value)));
  return writer;
}

function toValue(value: string | number | boolean): ProtoWriter {
  const writer = new ProtoWriter();
  if (typeof value === 'string') return writer.bytes(1, Buffer.from(value));
  if (typeof value === 'boolean') return writer.choice(2, Number(value));
  return Number.isInteger(value) ? writer.choice(3, value) : writer.fixed64(4, value);
}
