/** Selects the connections that give way when QUIC runs out of room. See `quic-memory.ts`. */
import type { OpenSslConnection } from './openssl-connection.js';
import { MARK, roomBelow } from './quic-memory.js';

/** A connection counts as idle, or its upload as stalled, after this time. */
const QUIET_MS = 2_000;

/** Drains the connections that have been idle longest, until `excessBytes` are about to be free. */
export function evictIdle(connections: Iterable<OpenSslConnection>, excessBytes: number, now: number): void {
  let excess = excessBytes;
  const idle: { readonly connection: OpenSslConnection; readonly since: number }[] = [];
  for (const connection of connections) {
    const since = connection.handler?.idleSince;
    if (since === undefined) continue;
    if (connection.handler?.isDraining === true) excess -= connection.heldBytes;
    else if (now - since >= QUIET_MS) idle.push({ connection, since });
  }
  for (const { connection } of idle.sort((a, b) => a.since - b.since)) {
    if (excess <= 0) return;
    excess -= connection.heldBytes;
    connection.handler?.drain('quic-idle-evicted');
  }
}

/**
 * Closes connections with unread uploads: the longest stalled first, and the newest among equals. Resetting a stream would
 * not help, because OpenSSL keeps the receive buffers of a connection until it ends.
 */
export function evictUnread(connections: Iterable<OpenSslConnection>, now: number): void {
  let overStalled = -roomBelow(MARK.stalled);
  let overUnread = -roomBelow(MARK.unread);
  if (overStalled <= 0) return;
  const holders = [...connections]
    .filter(({ received, isClosing }) => isClosing || received.isBehind)
    .sort((a, b) => progressOf(a) - progressOf(b) || b.createdAt - a.createdAt);
  for (const connection of holders) {
    if ((now - progressOf(connection) >= QUIET_MS ? overStalled : overUnread) <= 0) return;
    overStalled -= connection.heldBytes;
    overUnread -= connection.heldBytes;
    if (!connection.isClosing) connection.handler?.onOverload();
  }
}

/** Connections that are closing anyway come first. */
function progressOf({ isClosing, received }: OpenSslConnection): number {
  return isClosing ? -QUIET_MS : received.progressAt;
}
