import { newSpanId, newTraceId } from '../../shared/telemetry/tracing/trace-ids.js';
import type { TraceContext } from '../exchange/message/trace-context.js';
import type { Exchange } from '../exchange/exchange.js';

/** The trace context that a client sent. */
export interface TraceParent {
  readonly traceId: string;
  readonly parentId: string;
  readonly isSampled: boolean;
  /** Trace Context level 2: the trace ID is random. The flag must be passed on. */
  readonly isRandom: boolean;
}

/** What Trace Context asks vendors to keep. A longer `tracestate` is forwarded, but not recorded. */
const MAX_STATE_LENGTH = 512;
const SAMPLED = 1;
const RANDOM = 2;
/** A version after 00 may append parts, but the known parts keep their positions. */
const TRACE_PARENT =
  /^(?!ff)([0-9a-f]{2})-(?!0{32})([0-9a-f]{32})-(?!0{16})([0-9a-f]{16})-([0-9a-f]{2})(-.*)?$/;

/** Undefined for an invalid `traceparent`. A new trace then starts, as the specification requires. */
export function parseTraceParent(text: string): TraceParent | undefined {
  const [, version, traceId, parentId, flags = '', more] = TRACE_PARENT.exec(text) ?? [];
  if (traceId === undefined || parentId === undefined) return undefined;
  if (version === '00' && more !== undefined) return undefined;
  const bits = parseInt(flags, 16);
  return { traceId, parentId, isSampled: (bits & SAMPLED) !== 0, isRandom: (bits & RANDOM) !== 0 };
}

export function formatTraceParent(
  traceId: string,
  spanId: string,
  isSampled: boolean,
  isRandom = false,
): string {
  return `00-${traceId}-${spanId}-0${(isSampled ? SAMPLED : 0) | (isRandom ? RANDOM : 0)}`;
}

export function beginTrace(
  tracer: string,
  parent: TraceParent | undefined,
  { route, request }: Exchange,
): TraceContext {
  const state = request.fields.getAll('tracestate').join();
  return {
    tracer,
    traceId: parent?.traceId ?? newTraceId(),
    parentId: parent?.parentId,
    spanId: newSpanId(),
    backendSpanId: newSpanId(),
    state: state.length <= MAX_STATE_LENGTH ? state : '',
    route: matchedPathOf(route, request),
    backendStatus: undefined,
  };
}

/** An exact match has neither prefix nor pattern: its path is that of the request. */
function matchedPathOf(route: Exchange['route'], { path, queryStart }: Exchange['request']): string {
  const matched = route?.matchedPrefix ?? route?.pattern?.source ?? path.slice(0, queryStart);
  return matched === '' ? '/' : matched;
}
