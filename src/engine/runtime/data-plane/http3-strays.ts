import { type MessageBus, Topic } from '../../base/threads/message-bus.js';
import type { DatagramPeer } from '../../transport/datagrams/datagram-socket.js';

export interface Stray {
  readonly listener: string;
  readonly datagram: Uint8Array;
  readonly from: DatagramPeer;
}

const STRAYS = new Topic<readonly Stray[]>('QUIC datagrams of other workers');

/** Anybody can send such datagrams, so a worker passes on at most this many in this time, and drops the rest. */
const BATCH = { datagrams: 32, ms: 20 };

/**
 * Passes QUIC datagrams of unknown connections to the other workers. The kernel selects the worker by the client's port, so
 * after a NAT has changed the port, the datagrams of a connection arrive at another worker.
 */
export class Http3Strays {
  readonly #bus: MessageBus;
  #batch: Stray[] = [];

  constructor(bus: MessageBus, receive: (stray: Stray) => void) {
    this.#bus = bus;
    bus.subscribe(STRAYS, (strays) => {
      for (const stray of strays) receive(stray);
    });
  }

  pass(listener: string, datagram: Buffer, from: DatagramPeer): void {
    if (this.#batch.length === BATCH.datagrams) return;
    // A view would be cloned with its whole buffer.
    if (this.#batch.push({ listener, datagram: new Uint8Array(datagram), from }) > 1) return;
    setTimeout(() => {
      this.#bus.publish(STRAYS, this.#batch);
      this.#batch = [];
    }, BATCH.ms).unref();
  }
}
