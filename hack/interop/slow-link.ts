import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';

import { LossyRelay } from '../http3/lossy-relay.js';
import { pause } from './call.js';
import type { Endpoint } from './stacks.js';

export interface Link {
  readonly endpoint: Endpoint;
  close(): void;
}

const SEGMENT_MS = 20;
const CATCH_UP_MS = 100;

/** Relays to `target` with a limited bandwidth for each connection and direction. Over QUIC, it loses datagrams. */
export async function startSlowLink(
  target: Endpoint,
  bytesPerSecond: number,
  host = '127.0.0.1',
): Promise<Link> {
  if (target.protocol === 'h3') {
    const relay = new LossyRelay();
    const port = await relay.start(target.port, 0.01);
    return { endpoint: { ...target, port }, close: relay.close.bind(relay) };
  }
  const sockets: Socket[] = [];
  const options = { allowHalfOpen: true, noDelay: true };
  const server = createServer(options, (client) => {
    const upstream = connect({ ...options, port: target.port, host });
    sockets.push(client, upstream);
    const segment = Math.ceil((bytesPerSecond * SEGMENT_MS) / 1000);
    relaySlowly(client, upstream, segment);
    relaySlowly(upstream, client, segment);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    endpoint: { ...target, port: (server.address() as AddressInfo).port },
    close() {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}

function relaySlowly(from: Socket, to: Socket, segment: number): void {
  const relay = async (): Promise<void> => {
    let freeAt = 0;
    for await (const chunk of from.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
      for (let offset = 0; offset < chunk.length; offset += segment) {
        const bytes = chunk.subarray(offset, offset + segment);
        await new Promise((resolve) => to.write(bytes, resolve));
        // The link catches up on timers that were a little late, so that a busy machine does not slow it down.
        freeAt = Math.max(freeAt, performance.now() - CATCH_UP_MS) + (SEGMENT_MS * bytes.length) / segment;
        await pause(freeAt - performance.now());
      }
    }
    to.end();
  };
  // The loop sees the error as well, unless it has ended.
  from.on('error', () => undefined);
  relay().catch(() => to.destroy());
}
