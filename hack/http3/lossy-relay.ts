import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import { seededRandom } from '../../test/support/seeded-random.js';

const QUEUE_BYTES = 4 * 1024 * 1024;

/** Relays the datagrams of one client to a loopback port, and loses a share of them in each direction. */
export class LossyRelay {
  lost = 0;
  ports = 0;
  readonly #front = createSocket({ type: 'udp4', recvBufferSize: QUEUE_BYTES });
  #back: Socket | undefined;

  /**
   * Returns the port for the client.
   * @param perPort like a NAT, the relay takes a new port after this many datagrams of the client.
   */
  async start(target: number, share: number, perPort = Infinity): Promise<number> {
    const random = seededRandom(1);
    let count = 0;
    const pass = (socket: Socket, datagram: Buffer, port: number): void => {
      if (random() < share) this.lost++;
      else socket.send(datagram, port, '127.0.0.1');
    };
    this.#front.on('message', (datagram, client) => {
      if (!this.#back || ++count % perPort === 0) {
        this.ports++;
        this.#back?.close();
        this.#back = createSocket({ type: 'udp4', recvBufferSize: QUEUE_BYTES }, (reply) => {
          pass(this.#front, reply, client.port);
        }).bind(0, '127.0.0.1');
      }
      pass(this.#back, datagram, target);
    });
    await once(this.#front.bind(0, '127.0.0.1'), 'listening');
    return this.#front.address().port;
  }

  close(): void {
    this.#front.close();
    this.#back?.close();
  }
}
