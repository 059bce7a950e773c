import type { Span } from './span.js';

/** `SpanKind` and `StatusCode` of the OpenTelemetry protocol. */
const KINDS = { internal: 1, server: 2, client: 3 } as const;
const ERROR = 2;

/** An `ExportTraceServiceRequest` in its JSON form (OTLP 1.x): times are texts, for they exceed what a double holds. */
export function toOtlpJson(spans: readonly Span[], resource: Span['attributes']): string {
  return JSON.stringify({
    resourceSpans: [
      {
        resource: { attributes: toAttributes(resource) },
        scopeSpans: [{ scope: { name: 'trickster-gateway' }, spans: spans.map(toSpan) }],
      },
    ],
  });
}

function toSpan({ traceId, spanId, parentId, traceState, name, kind, failure, ...span }: Span): object {
  return {
    traceId,
    spanId,
    ...(parentId !== undefined && { parentSpanId: parentId }),
    ...(traceState !== undefined && { traceState }),
    name,
    kind: KINDS[kind],
    startTimeUnixNano: toNanoseconds(span.startMs),
    endTimeUnixNano: toNanoseconds(span.endMs),
    attributes: toAttributes(span.attributes),
    status: failure === undefined ? {} : { code: ERROR, message: failure },
  };
}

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
