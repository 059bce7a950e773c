import type { TransportError } from '../transport/transport.js';

/** The pool's interface for its connections. */
export interface ConnectionOwner<Connection> {
  /** Each connection carries only one request. */
  readonly isSingleUse: boolean;
  /** The response is complete and the connection can take another request. */
  onIdle(connection: Connection): void;
  /** Reports that a connection is still open after being idle for this many ms. */
  onKept(idleMs: number): void;
  /** Reports that the backend closed a connection after it was idle for this many ms. */
  onDropped(idleMs: number): void;
  onGone(connection: Connection): void;
  /** Classifies the error of a failed connection attempt. */
  kindOf(error: TransportError | undefined): 'connect' | 'exhausted' | 'tls';
}
