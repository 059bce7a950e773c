import { Timer, type TimerWheel } from '../../base/time/timer-wheel.js';
import type { DatagramHandler, DatagramSocket } from '../../transport/datagrams/datagram-socket.js';
import { isExhaustion } from '../../transport/transport-faults.js';
import type { Transport, TransportError } from '../../transport/transport.js';
import type { StreamDestination } from './stream-destination.js';
import type { EndpointUser, StreamEndpoint } from '../../backends/upstream/stream-endpoint.js';

export interface DatagramSessionInit {
  /** The key of the upstream that the endpoint belongs to. */
  readonly upstream: string;
  readonly endpoint: StreamEndpoint;
  readonly destination: StreamDestination;
  /** The session ends after this many ms without a datagram in either direction. */
  readonly idleMs: number;
  readonly transport: Transport;
  readonly wheel: TimerWheel;
  readonly onReply: (datagram: Buffer) => void;
  readonly onOver: () => void;
}

/** One client address and port with the endpoint that all its datagrams go to. */
export class DatagramSession extends Timer implements EndpointUser, DatagramHandler {
  readonly upstream: string;
  /** The destination that selected the endpoint. It is replaced if a new configuration still allows this endpoint. */
  destination: StreamDestination;
  /** The sequence number of the client's last datagram among all datagrams of the listener. */
  lastDatagram = 0;
  /** The value of `lastDatagram` at the last search for an idle session. */
  seenDatagram = 0;
  readonly #init: DatagramSessionInit;
  readonly #socket: DatagramSocket;
  readonly #startedAt = performance.now();
  #hasResponse = false;
  /** Nothing more is sent. This is true from the start if no socket was available. */
  over = false;

  constructor(init: DatagramSessionInit) {
    super();
    this.#init = init;
    this.upstream = init.upstream;
    this.destination = init.destination;
    this.#socket = init.transport.createDatagramSocket(this);
    init.endpoint.add(this);
    const fault = this.#socket.connect(init.endpoint.endpoint);
    if (fault) this.onFault(fault);
  }

  send(datagram: Buffer): void {
    if (this.over) return;
    this.#init.wheel.arm(this, this.#init.idleMs);
    if (!this.#socket.send(datagram)) this.#fail();
  }

  onDatagram(datagram: Buffer): void {
    const { wheel, idleMs, endpoint, onReply } = this.#init;
    wheel.arm(this, idleMs);
    if (!this.#hasResponse) {
      endpoint.reachability.succeeded();
      endpoint.report?.succeeded(performance.now() - this.#startedAt);
    }
    this.#hasResponse = true;
    onReply(datagram);
  }

  /** The port is closed, or the endpoint is unreachable. */
  onFault(fault: TransportError): void {
    if (this.over) return;
    if (isExhaustion(fault)) this.end();
    else this.#fail();
  }

  #fail(): void {
    this.#init.endpoint.reachability.failed();
    this.#init.endpoint.report?.failed(performance.now() - this.#startedAt, 'connection failed');
    this.end();
  }

  end(): void {
    if (this.over) return;
    this.over = true;
    const { wheel, endpoint, onOver } = this.#init;
    wheel.remove(this);
    endpoint.remove(this);
    void this.#socket.close();
    onOver();
  }

  /** Datagrams to a removed endpoint are lost, so the next one starts a session with another endpoint. */
  onEndpointGone(): void {
    this.end();
  }

  onEndpointBack(): void {
    // The session already ended when the endpoint was removed.
  }

  override expire(): void {
    this.end();
  }
}
