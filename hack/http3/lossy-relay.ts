import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import { seededRandom } from '../../test/support/seeded-random.js';

const QUEUE_BYTES = 4 * 1024 * 1024;

/** Relays the datagrams of one client to a loopback port, and loses a share of them in each direction. */
export class LossyRelay {
  lost = 0;
  readonly #front = createSocket({ type: 'udp4', recvBufferSize: QUEUE_BYTES });
  readonly #back = createSocket({ type: 'udp4', recvBufferSize: QUEUE_BYTES });

  /** Returns the port for the client. */
  async start(target: number, share: number): Promise<number> {
    const random = seededRandom(1);
    let client = 0;
    const pass = (socket: Socket, datagram: Buffer, port: number): void => {
      if (random() < share) this.lost++;
      else socket.send(datagram, port, '127.0.0.1');
    };
    this.#front.on('message', (datagram, { port }) => {
      client = port;
      pass(this.#back, datagram, target);
    });
    this.#back.on('message', (datagram) => {
      pass(this.#front, datagram, client);
    });
    await Promise.all(
      [this.#front, this.#back].map((socket) => once(socket.bind(0, '127.0.0.1'), 'listening')),
    );
    return this.#front.address().port;
  }

  close(): void {
    this.#front.close();
    this.#back.close();
  }
}
