import type { Span } from './span.js';
import { newSpanId, newTraceId } from './trace-ids.js';

/** Returns the consumer of control plane spans, or undefined while tracing is off. */
export type SpanConsumer = () => ((spans: readonly Span[]) => void) | undefined;

/** A part of a pass of the control plane; times in ms since 1970. */
export interface PassPhase {
  readonly name: string;
  readonly startMs: number;
  readonly endMs: number;
}

/** A pass as a trace of its own, its phases beneath it. */
export function passSpans(
  pass: PassPhase & Pick<Span, 'attributes' | 'failure'>,
  phases: readonly PassPhase[] = [],
): readonly Span[] {
  const traceId = newTraceId();
  const spanId = newSpanId();
  return [
    { traceId, spanId, kind: 'internal', ...pass },
    ...phases.map((phase): Span => ({
      traceId,
      spanId: newSpanId(),
      parentId: spanId,
      kind: 'internal',
      attributes: {},
      ...phase,
    })),
  ];
}
