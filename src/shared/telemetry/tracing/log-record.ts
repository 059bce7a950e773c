import type { Span } from './span.js';

/** A line of the access log on its way to a collector. */
export interface LogRecord {
  /** In ms since 1970. */
  readonly timeMs: number;
  readonly body: string;
  readonly traceId?: string | undefined;
  /** Set if the gateway has recorded a span for the request. */
  readonly spanId?: string | undefined;
  readonly attributes: Span['attributes'];
}
