import type { RequestOptions } from 'node:https';
import type { Socket } from 'node:net';

import { Agent, buildConnector, type Dispatcher } from 'undici';

export interface LivenessTimes {
  /** The interval between pings on HTTP/2 connections, in ms. */
  readonly pingMs: number;
  /** A connection that received nothing for this long is dead. */
  readonly silenceMs: number;
}

/** Like client-go, but a dead connection is detected within 30 s. */
export const DEFAULT_LIVENESS: LivenessTimes = { pingMs: 8_000, silenceMs: 20_000 };

/**
 * Creates an agent whose connections to the API server close when the peer disappears silently, for example
 * when a firewall or load balancer drops the connection or a machine loses power. Requests and watches then
 * fail and continue on new connections. undici sends pings (RFC 9113 section 6.7), but ignores missing
 * acknowledgements.
 */
export function createLiveAgent(tls: RequestOptions, times = DEFAULT_LIVENESS): Dispatcher {
  const { ca, cert, key, pfx, passphrase, rejectUnauthorized, servername } = tls;
  const given = { ca, cert, key, pfx, passphrase, rejectUnauthorized, servername };
  const options = Object.fromEntries(Object.entries(given).filter(([, value]) => value !== undefined));
  const connect = buildConnector({ ...options, keepAlive: true, keepAliveInitialDelay: times.silenceMs / 2 });
  return new Agent({
    h2Options: { pingInterval: times.pingMs },
    connect: (target, callback) => {
      connect(target, (...result) => {
        const [error, socket] = result;
        if (error === null) endWhenSilent(socket, times);
        callback(...result);
      });
    },
  });
}

const TURNS = 4;

/** HTTP/1.1 has no pings. A watch may be silent for long, so it relies on TCP keep-alive. */
function endWhenSilent(
  socket: Socket & { readonly alpnProtocol?: unknown },
  { silenceMs }: LivenessTimes,
): void {
  if (socket.alpnProtocol !== 'h2') return;
  let read = socket.bytesRead;
  let quietTurns = 0;
  // Count timer ticks, not elapsed time: after a stall of this process, data that arrived meanwhile is still
  // unread.
  const timer = setInterval(() => {
    quietTurns = socket.bytesRead === read ? quietTurns + 1 : 0;
    read = socket.bytesRead;
    if (quietTurns >= TURNS) socket.destroy(new Error('the API server stopped responding'));
  }, silenceMs / TURNS).unref();
  socket.once('close', () => {
    clearInterval(timer);
  });
}
