/** The trace that a request belongs to (W3C Trace Context), and the spans that are made for it here. */
export interface TraceContext {
  readonly tracer: string;
  readonly traceId: string;
  /** The client's span ID, if it sent one. */
  readonly parentId: string | undefined;
  /** The span ID of the request as a whole. */
  readonly spanId: string;
  /** The span of the backend request, which is the parent of the backend's own span. */
  readonly backendSpanId: string;
  /** The client's `tracestate`, or `''`. */
  readonly state: string;
  /** The path of the match that selected the request's rule. */
  readonly route: string;
  /** The status of the last backend response. */
  backendStatus: number | undefined;
}
