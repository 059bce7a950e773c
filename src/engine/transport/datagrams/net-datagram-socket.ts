import { createSocket, type Socket } from 'node:dgram';
import { isIPv6 } from 'node:net';
import { toTransportError } from '../transport-faults.js';
import type { TransportError } from '../transport.js';
import {
  SEND_QUEUE_BYTES,
  type DatagramHandler,
  type DatagramPeer,
  type DatagramSocket,
} from './datagram-socket.js';

/** The number of datagrams that may be queued while the socket connects, which takes one event loop iteration. */
const EARLY_LIMIT = 64;

/** A datagram socket that uses only Node's documented API. */
export class NetDatagramSocket implements DatagramSocket {
  readonly #handler: DatagramHandler;
  #socket: Socket | undefined;
  #early: Buffer[] | undefined;

  constructor(handler: DatagramHandler) {
    this.#handler = handler;
  }

  bind({ address, port }: DatagramPeer, reusePort: boolean): Promise<void> {
    const socket = this.#create(address, reusePort);
    return new Promise((resolve, reject) => {
      const refuse = (error: Error): void => {
        void this.close();
        reject(error);
      };
      socket.once('error', refuse);
      socket.once('listening', () => {
        socket.off('error', refuse);
        this.#listen(socket);
        resolve();
      });
      socket.bind({ address, port, exclusive: true });
    });
  }

  connect({ address, port }: DatagramPeer): TransportError | undefined {
    const socket = this.#create(address, false);
    this.#early = [];
    this.#listen(socket);
    socket.on('connect', () => {
      const early = this.#early ?? [];
      this.#early = undefined;
      for (const datagram of early) this.send(datagram);
    });
    socket.connect(port, address);
    return undefined;
  }

  send(datagram: Buffer): boolean {
    if (this.#early) {
      if (this.#early.length < EARLY_LIMIT) this.#early.push(datagram);
    } else if (this.#hasRoom()) {
      this.#socket?.send(datagram, (error) => {
        if (error && this.#socket) this.#handler.onFault(toTransportError(error));
      });
    }
    return true;
  }

  sendTo(datagram: Buffer, { address, port }: DatagramPeer): void {
    if (this.#hasRoom()) this.#socket?.send(datagram, port, address, ignore);
  }

  close(): Promise<void> {
    const socket = this.#socket;
    this.#socket = undefined;
    return new Promise((resolve) => {
      if (socket) socket.close(resolve);
      else resolve();
    });
  }

  #hasRoom(): boolean {
    return (this.#socket?.getSendQueueSize() ?? 0) < SEND_QUEUE_BYTES;
  }

  #create(address: string, reusePort: boolean): Socket {
    const family = isIPv6(address) ? 6 : 4;
    this.#socket = createSocket({
      reusePort,
      type: family === 6 ? 'udp6' : 'udp4',
      // Destinations are always IP addresses, which need no DNS lookup.
      lookup: (literal, _options, done) => {
        done(null, literal, family);
      },
    });
    return this.#socket;
  }

  #listen(socket: Socket): void {
    socket.on('message', (datagram, from) => {
      if (this.#socket) this.#handler.onDatagram(datagram, from);
    });
    socket.on('error', (error) => {
      if (this.#socket) this.#handler.onFault(toTransportError(error));
    });
  }
}

function ignore(): void {
  // An unreachable client is not a failure of the socket.
}
