import type { TransportError } from '../../transport/transport.js';
import type { Reachability } from '../../pipeline/exchange/attempts/reachability.js';

/** The pool's interface for its connections. */
export interface ConnectionOwner<Connection> {
  /** Each connection carries only one request. */
  readonly isSingleUse: boolean;
  /** Receives the outcome of each connection attempt. */
  readonly reachability?: Reachability | undefined;
  /** The response is complete and the connection can take another request. */
  onIdle(connection: Connection): void;
  /** Reports that a connection is still open after being idle for this many ms. */
  onKept(idleMs: number): void;
  /** Reports that the backend closed a connection after it was idle for this many ms. */
  onDropped(idleMs: number): void;
  /** Reports that a request was abandoned without a response, on a connection that last worked this many ms ago. */
  onSilent(silentMs: number): void;
  onGone(connection: Connection): void;
  /** Classifies the error of a failed connection attempt. */
  kindOf(error: TransportError | undefined): 'connect' | 'exhausted' | 'tls';
}
