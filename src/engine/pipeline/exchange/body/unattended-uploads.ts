import { isSafe } from '../attempts/retry-rules.js';
import type { UpstreamStream } from '../backend/upstream.js';
import type { Exchange } from '../exchange.js';
import { isGrpc } from '../gateway-responses/grpc-response.js';

/**
 * The maximum number of uploads per worker that continue after their client has disconnected. They have no
 * client connection, so connection limits do not bound them.
 */
const MAX_UNATTENDED = 256;
/**
 * How long a backend gets to process an upload before the request is cancelled, if cancelling could discard
 * the body.
 */
const GRACE_MS = 5_000;

const unattended = new Set<Exchange>();

interface UploadState {
  /** The request has a body, and all of it has arrived. */
  readonly isComplete: boolean;
  /** The current attempt, if there is one. */
  readonly upstream: UpstreamStream | undefined;
  readonly hasResponse: boolean;
  /** Ends the request, unless its response has started. */
  readonly cancel: () => void;
}

/**
 * Returns true if an upload continues although its client has disconnected. Some clients, such as ffmpeg,
 * close the connection as soon as the body is sent.
 *
 * A request that has been fully written to the backend is cancelled, so that the backend sees the close as it
 * would without a gateway. If the cancellation could overtake the body (RST_STREAM), it is delayed by
 * `GRACE_MS`.
 */
export function keepUnattendedUpload(exchange: Exchange, state: UploadState): boolean {
  if (exchange.closed || state.hasResponse) return false;
  if (unattended.has(exchange)) return true;
  if (!state.isComplete || !isWrite(exchange) || unattended.size >= MAX_UNATTENDED) return false;
  const { upstream } = state;
  const isWritten = upstream !== undefined && upstream.isSending !== true;
  if (isWritten && upstream.isAbortLossy !== true) return false;
  const grace = isWritten ? setTimeout(state.cancel, GRACE_MS).unref() : undefined;
  unattended.add(exchange);
  exchange.atEnd(() => {
    clearTimeout(grace);
    unattended.delete(exchange);
  });
  return true;
}

/**
 * Whether the request may change data. gRPC calls and time-series queries use POST too, but a disconnect
 * cancels them.
 */
function isWrite({ request, backend }: Exchange): boolean {
  return !isSafe(request.method) && !isGrpc(request) && backend?.policy?.provider === undefined;
}
