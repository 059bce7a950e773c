/**
 * Moves clients to other replicas one by one during the shutdown delay. If all reconnected at its end, their handshakes would
 * overload a new replica.
 *
 * Only the connections that are open at the start take part, so a client that a load balancer sends back enters no loop.
 */
import { Topic } from '../../base/threads/message-bus.js';

export const SHUTDOWN_BEGUN = new Topic<{ readonly delayMs: number }>('shutdown begun');

/** The rest of the delay lets the last HTTP/1.1 clients get a response with `Connection: close`. */
export const SHARE_OF_DELAY = 0.9;

/** Calls `release` for each connection, at even intervals. A connection may have closed before its turn. */
export function handOver<T>(
  connections: readonly T[],
  delayMs: number,
  release: (connection: T) => void,
): void {
  if (connections.length === 0) return;
  const startedAt = performance.now();
  const intervalMs = (delayMs * SHARE_OF_DELAY) / connections.length;
  let released = 0;
  const releaseDue = (): void => {
    const elapsedMs = performance.now() - startedAt;
    // Each turn is in the middle of its interval.
    const due = Math.round(elapsedMs / intervalMs);
    for (const connection of connections.slice(released, due)) release(connection);
    released = due;
    if (due < connections.length)
      setTimeout(releaseDue, Math.max(1, (due + 0.5) * intervalMs - elapsedMs)).unref();
  };
  releaseDue();
}
