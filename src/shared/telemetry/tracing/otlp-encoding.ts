/** Spans and log records as the export requests of OTLP 1.x. Its two encodings differ only in the form of IDs. */
import { ProtoMessage } from '../../formats/protobuf.js';
import type { LogRecord } from './log-record.js';
import type { Span } from './span.js';

/** `SpanKind` and `StatusCode` of the OpenTelemetry protocol. */
const KINDS = { internal: 1, server: 2, client: 3 } as const;
const ERROR = 2;

/** `SeverityNumber` and `LogRecordFlags`. */
const INFO = 9;
const SAMPLED = 1;
const SCOPE = { name: 'trickster-gateway' };

const COMMON = `message Resource { repeated KeyValue attributes = 1; }
  message InstrumentationScope { string name = 1; }
  message KeyValue { string key = 1; AnyValue value = 2; }
  message AnyValue {
    oneof value { string string_value = 1; bool bool_value = 2; int64 int_value = 3; double double_value = 4; }
  }`;

const LOGS_REQUEST = new ProtoMessage<object>(
  'ExportLogsServiceRequest',
  `message ExportLogsServiceRequest { repeated ResourceLogs resource_logs = 1; }
  message ResourceLogs { Resource resource = 1; repeated ScopeLogs scope_logs = 2; }
  message ScopeLogs { InstrumentationScope scope = 1; repeated LogRecord log_records = 2; }
  message LogRecord {
    fixed64 time_unix_nano = 1;
    int32 severity_number = 2;
    AnyValue body = 5;
    repeated KeyValue attributes = 6;
    fixed32 flags = 8;
    bytes trace_id = 9;
    bytes span_id = 10;
    fixed64 observed_time_unix_nano = 11;
  }
  ${COMMON}`,
);

const EXPORT_REQUEST = new ProtoMessage<object>(
  'ExportTraceServiceRequest',
  `message ExportTraceServiceRequest { repeated ResourceSpans resource_spans = 1; }
  message ResourceSpans { Resource resource = 1; repeated ScopeSpans scope_spans = 2; }
  message ScopeSpans { InstrumentationScope scope = 1; repeated Span spans = 2; }
  message Span {
    bytes trace_id = 1;
    bytes span_id = 2;
    string trace_state = 3;
    bytes parent_span_id = 4;
    string name = 5;
    int32 kind = 6;
    fixed64 start_time_unix_nano = 7;
    fixed64 end_time_unix_nano = 8;
    repeated KeyValue attributes = 9;
    Status status = 15;
  }
  message Status { string message = 2; int32 code = 3; }
  ${COMMON}`,
);

type EncodeId = (hex: string) => string | Buffer;

export function toOtlpJson(spans: readonly Span[], resource: Span['attributes']): string {
  // One span is converted at a time, because the objects of a whole batch would survive young collections.
  const converted = spans.map((span) => ({ toJSON: () => toSpan(span, (hex) => hex) }));
  return JSON.stringify(toRequest(converted, resource));
}

export function toOtlpProtobuf(spans: readonly Span[], resource: Span['attributes']): Buffer {
  const converted = spans.map((span) => toSpan(span, (hex) => Buffer.from(hex, 'hex')));
  return EXPORT_REQUEST.encode(toRequest(converted, resource));
}

export function toOtlpLogsJson(records: readonly LogRecord[], resource: Span['attributes']): string {
  return JSON.stringify(toLogsRequest(records, resource, (hex) => hex));
}

export function toOtlpLogsProtobuf(records: readonly LogRecord[], resource: Span['attributes']): Buffer {
  return LOGS_REQUEST.encode(toLogsRequest(records, resource, (hex) => Buffer.from(hex, 'hex')));
}

function toLogsRequest(
  records: readonly LogRecord[],
  resource: Span['attributes'],
  encodeId: EncodeId,
): object {
  const logRecords = records.map(({ timeMs, body, traceId, spanId, attributes }) => ({
    timeUnixNano: toNanoseconds(timeMs),
    observedTimeUnixNano: toNanoseconds(timeMs),
    severityNumber: INFO,
    body: toValue(body),
    attributes: toAttributes(attributes),
    ...(traceId !== undefined && { traceId: encodeId(traceId) }),
    ...(spanId !== undefined && { spanId: encodeId(spanId), flags: SAMPLED }),
  }));
  return {
    resourceLogs: [
      { resource: { attributes: toAttributes(resource) }, scopeLogs: [{ scope: SCOPE, logRecords }] },
    ],
  };
}

function toRequest(spans: readonly object[], resource: Span['attributes']): object {
  return {
    resourceSpans: [
      {
        resource: { attributes: toAttributes(resource) },
        scopeSpans: [{ scope: SCOPE, spans }],
      },
    ],
  };
}

/** Both encodings omit a field that is undefined. */
function toSpan(span: Span, encodeId: EncodeId): object {
  const { traceId, spanId, parentId, traceState, name, kind, failure } = span;
  return {
    traceId: encodeId(traceId),
    spanId: encodeId(spanId),
    parentSpanId: parentId === undefined ? undefined : encodeId(parentId),
    traceState,
    name,
    kind: KINDS[kind],
    startTimeUnixNano: toNanoseconds(span.startMs),
    endTimeUnixNano: toNanoseconds(span.endMs),
    attributes: toAttributes(span.attributes),
    status: failure === undefined ? {} : { code: ERROR, message: failure },
  };
}

/** A string, because the value exceeds what a double holds. */
function toNanoseconds(ms: number): string {
  const whole = Math.floor(ms);
  return `${String(whole)}${String(Math.floor((ms - whole) * 1e6)).padStart(6, '0')}`;
}

function toAttributes(attributes: Span['attributes']): readonly object[] {
  return Object.entries(attributes).map(([key, value]) => ({ key, value: toValue(value) }));
}

function toValue(value: string | number | boolean): object {
  if (typeof value === 'string') return { stringValue: value };
  if (typeof value === 'boolean') return { boolValue: value };
  return Number.isInteger(value) ? { intValue: String(value) } : { doubleValue: value };
}
