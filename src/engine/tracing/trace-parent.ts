import { newSpanId, newTraceId } from '../../telemetry/tracing/trace-ids.js';
import type { TraceContext } from '../exchange/message/trace-context.js';

/** What a client says of its trace. */
export interface TraceParent {
  readonly traceId: string;
  readonly parentId: string;
  readonly isSampled: boolean;
}

const SAMPLED = 1;
/** A version after 00 may add parts; what is known of it stands where it stood. */
const TRACE_PARENT =
  /^(?!ff)([0-9a-f]{2})-(?!0{32})([0-9a-f]{32})-(?!0{16})([0-9a-f]{16})-([0-9a-f]{2})(-.*)?$/;

/** Undefined for what is no `traceparent`: a new trace begins, as the specification asks for. */
export function parseTraceParent(text: string): TraceParent | undefined {
  const [, version, traceId, parentId, flags = '', more] = TRACE_PARENT.exec(text) ?? [];
  if (traceId === undefined || parentId === undefined) return undefined;
  if (version === '00' && more !== undefined) return undefined;
  return { traceId, parentId, isSampled: (parseInt(flags, 16) & SAMPLED) !== 0 };
}

export function formatTraceParent(traceId: string, spanId: string, isSampled: boolean): string {
  return `00-${traceId}-${spanId}-${isSampled ? '01' : '00'}`;
}

export function beginTrace(tracer: string, parent: TraceParent | undefined): TraceContext {
  return {
    tracer,
    traceId: parent?.traceId ?? newTraceId(),
    parentId: parent?.parentId,
    spanId: newSpanId(),
    backendSpanId: newSpanId(),
  };
}
