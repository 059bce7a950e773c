import type { SecureContext } from 'node:tls';

import { BoundedMap } from '../../../shared/util/collections/bounded-map.js';
import type { PeerCertificate } from '../transport.js';

/** The maximum number of sessions kept for one context. The oldest is evicted first. */
const LIMIT = 1024;

/**
 * `peer` is stored with the session, because Node does not expose the server's certificate on a resumed
 * connection.
 */
export interface ClientSession {
  readonly session: Buffer;
  readonly peer: PeerCertificate;
}

/**
 * TLS sessions to resume, by context and key. They are bound to the context because a session is only as
 * trustworthy as the CAs that its first handshake was verified with. Kept as long as the context lives.
 */
export class ClientSessions {
  readonly #byContext = new WeakMap<SecureContext, Map<string, ClientSession>>();

  get(context: SecureContext, key: string): ClientSession | undefined {
    return this.#byContext.get(context)?.get(key);
  }

  put(context: SecureContext, key: string, session: ClientSession): void {
    let sessions = this.#byContext.get(context);
    if (sessions === undefined) {
      sessions = new BoundedMap(LIMIT);
      this.#byContext.set(context, sessions);
    }
    sessions.set(key, session);
  }

  /** Removes a session that the peer has rejected. */
  drop(context: SecureContext, key: string): void {
    this.#byContext.get(context)?.delete(key);
  }
}
