import type { TransportError } from '../transport/transport.js';

/** What its pool does for a connection. */
export interface ConnectionOwner<Connection> {
  /** A connection carries one request. */
  readonly isSingleUse: boolean;
  /** The response is complete and the connection can take another request. */
  onIdle(connection: Connection): void;
  /** An idle connection is still there after so long, in ms. */
  onKept(idleMs: number): void;
  /** The backend has ended it after so long without a request, in ms. */
  onDropped(idleMs: number): void;
  onGone(connection: Connection): void;
  /** Why a connection could not be made, as a kind of failure. */
  kindOf(error: TransportError | undefined): 'connect' | 'exhausted' | 'tls';
}
