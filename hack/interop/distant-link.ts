import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';

import { type Link, startSlowLink } from './slow-link.js';
import type { Endpoint } from './stacks.js';

const SOCKET = { type: 'udp4', recvBufferSize: 4 * 1024 * 1024 } as const;
const TCP_BYTES_PER_SECOND = 100_000_000;

/** Relays to `target`, and delays QUIC's datagrams. The same port relays TCP without a delay, because browsers try both. */
export async function startDistantLink(target: Endpoint, roundTripMs: number): Promise<Link> {
  const tcp = await startSlowLink({ ...target, protocol: 'h2' }, TCP_BYTES_PER_SECOND);
  const { port } = tcp.endpoint;
  const byClientPort = new Map<number, Socket>();
  let isOpen = true;
  const pass = (socket: Socket, datagram: Buffer, toPort: number): void => {
    setTimeout(() => {
      if (isOpen) socket.send(datagram, toPort, '127.0.0.1');
    }, roundTripMs / 2);
  };
  const front: Socket = createSocket(SOCKET, (datagram, client) => {
    const back =
      byClientPort.get(client.port) ??
      createSocket(SOCKET, (reply) => {
        pass(front, reply, client.port);
      }).bind(0, '127.0.0.1');
    byClientPort.set(client.port, back);
    if (target.protocol === 'h3') pass(back, datagram, target.port);
  });
  await once(front.bind(port, '127.0.0.1'), 'listening');
  return {
    endpoint: { ...target, port },
    close() {
      isOpen = false;
      for (const part of [tcp, front, ...byClientPort.values()]) part.close();
    },
  };
}
