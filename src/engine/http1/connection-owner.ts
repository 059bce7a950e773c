import type { TransportError } from '../transport/transport.js';
import type { Http1UpstreamConnection } from './upstream-connection.js';

/** What its pool does for a connection. */
export interface ConnectionOwner {
  /** A connection carries one request. */
  readonly isSingleUse: boolean;
  /** The response is complete and the connection can take another request. */
  onIdle(connection: Http1UpstreamConnection): void;
  /** An idle connection is still there after so long, in ms. */
  onKept(idleMs: number): void;
  /** The backend has ended it after so long without a request, in ms. */
  onDropped(idleMs: number): void;
  onGone(connection: Http1UpstreamConnection): void;
  /** Why a connection could not be made, as a kind of failure. */
  kindOf(error: TransportError | undefined): 'connect' | 'exhausted' | 'tls';
}
