import { isSafe } from '../attempts/retry-rules.js';
import type { UpstreamStream } from '../contracts/upstream.js';
import type { Exchange } from '../exchange.js';
import { isGrpc } from '../responses/grpc-response.js';

/** Per worker. These requests may have no connection any more, so no limit on connections bounds them. */
const MAX_UNATTENDED = 256;
/** How long a backend has to process an upload that a cancellation would make it discard. */
const GRACE_MS = 5_000;

const unattended = new Set<Exchange>();

interface UploadState {
  /** The client has sent a body, and all of it. */
  readonly isComplete: boolean;
  /** The current attempt, if there is one. */
  readonly upstream: UpstreamStream | undefined;
  readonly hasResponse: boolean;
  /** Ends the request, unless its response has started. */
  readonly cancel: () => void;
}

/**
 * Some clients close their connection as soon as an upload is sent, as ffmpeg does. Returns true if the request
 * continues without its client. One that the backend already has is cancelled, so that the backend sees the close as it
 * would without a gateway. If the cancellation could overtake the body, it follows after a grace period.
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

/** The end of its connection cancels a gRPC call, and a query that the time-series cache serves. */
function isWrite({ request, backend }: Exchange): boolean {
  return !isSafe(request.method) && !isGrpc(request) && backend?.policy?.provider === undefined;
}
