import type { RefusalId } from '../../../shared/causes/causes.js';
import type { InboundExchange } from './exchange.js';
import type { DownstreamContext, DownstreamStream } from './downstream/downstream.js';
import type { RequestHead } from './message/heads.js';
import type { BodyChunk } from './body/body-chunk.js';

/** The entry point through which downstream codecs submit requests. */
export interface ExchangeRunner {
  /**
   * Begins an exchange. `chunk` is the part of the body received so far, and `last` means that it is the
   * whole body. The exchange may respond through `stream` before this returns, and the result is then of no
   * further use. The head must stay valid until the codec returns to the event loop. If the exchange is not
   * over by then, the codec retains the head.
   */
  begin(stream: DownstreamStream, head: RequestHead, chunk: BodyChunk): InboundExchange;
  /** Counts and logs a request that the codec refused before an exchange existed. `detail` adds to the cause's text. */
  reject(context: DownstreamContext, cause: RefusalId, detail?: string): void;
}
