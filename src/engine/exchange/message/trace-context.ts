/** The trace that a request belongs to (W3C Trace Context), and the spans that are made for it here. */
export interface TraceContext {
  readonly tracer: string;
  readonly traceId: string;
  /** Of the client, when it sent one. */
  readonly parentId: string | undefined;
  /** Of the request as a whole. */
  readonly spanId: string;
  /** The span of the backend request, which is the parent of the backend's own span. */
  readonly backendSpanId: string;
  /** The client's `tracestate`, or `''`. */
  readonly state: string;
  /** The path of the match that the request met. */
  readonly route: string;
  /** Of the last response of a backend. */
  backendStatus: number | undefined;
}
