/** A chunk of work with its times, as plain data: threads hand spans to each other. */
export interface Span {
  /** 32 and 16 digits, hexadecimal. */
  readonly traceId: string;
  readonly spanId: string;
  /** Absent: it began the trace. */
  readonly parentId?: string;
  /** The `tracestate` that came with the parent. */
  readonly traceState?: string;
  readonly name: string;
  readonly kind: 'internal' | 'server' | 'client';
  /** In ms since 1970, with fractions. */
  readonly startMs: number;
  readonly endMs: number;
  readonly attributes: Readonly<Record<string, string | number | boolean>>;
  /** Why it failed; `''` when there is no more to say. */
  readonly failure?: string;
}
