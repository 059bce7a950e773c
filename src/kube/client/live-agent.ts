import type { RequestOptions } from 'node:https';
import type { Socket } from 'node:net';

import { Agent, buildConnector, type Dispatcher } from 'undici';

export interface LivenessTimes {
  /** How often HTTP/2 connections are asked for a sign of life; in ms. */
  readonly pingMs: number;
  /** A connection from which nothing came for so long is dead. */
  readonly silenceMs: number;
}

/** As client-go does it, but noticed within 30 s. */
export const DEFAULT_LIVENESS: LivenessTimes = { pingMs: 8_000, silenceMs: 20_000 };

/**
 * Connections to the API server that end when the other side is gone without a word: a firewall or load balancer that
 * forgot them, a machine that lost its power. Requests and watches on them fail then and go on over new ones. undici
 * sends pings (RFC 9113 section 6.7), but does not mind when they are not answered.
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

/** HTTP/1.1 has no pings: a watch may be silent for long, and the probes of TCP have to do. */
function endWhenSilent(
  socket: Socket & { readonly alpnProtocol?: unknown },
  { silenceMs }: LivenessTimes,
): void {
  if (socket.alpnProtocol !== 'h2') return;
  let read = socket.bytesRead;
  let quietTurns = 0;
  // Turns are counted, not time: after a pause of this process what has arrived meanwhile is still to be read.
  const timer = setInterval(() => {
    quietTurns = socket.bytesRead === read ? quietTurns + 1 : 0;
    read = socket.bytesRead;
    if (quietTurns >= TURNS) socket.destroy(new Error('the API server stopped responding'));
  }, silenceMs / TURNS).unref();
  socket.once('close', () => {
    clearInterval(timer);
  });
}
