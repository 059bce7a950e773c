import { runningMs } from '../../../shared/util/async/running-clock.js';
import type { CauseId } from '../../../shared/causes/causes.js';
import type { EndpointUser, Membership, StreamEndpoint } from '../../backends/upstream/stream-endpoint.js';
import { Timer, type TimerWheel } from '../../base/time/timer-wheel.js';
import type { DatagramHandler, DatagramSocket } from '../../transport/datagrams/datagram-socket.js';
import { isExhaustion } from '../../transport/transport-faults.js';
import type { Transport, TransportError } from '../../transport/transport.js';
import type { ConnectionRecorder } from './connection-recorder.js';
import type { SessionActivity } from './datagram-eviction.js';
import type { StreamDestination } from './stream-destination.js';
import type { StreamFailover } from './stream-failover.js';

interface DatagramSessionInit {
  /** The key of the upstream that the endpoint belongs to. */
  readonly upstream: string;
  readonly endpoint: StreamEndpoint;
  readonly destination: StreamDestination;
  readonly recorder: ConnectionRecorder;
  readonly failover?: StreamFailover | undefined;
  /** The session ends after this many ms without a datagram in either direction. */
  readonly idleMs: number;
  readonly transport: Transport;
  readonly wheel: TimerWheel;
  readonly onReply: (datagram: Buffer) => void;
  readonly onOver: (session: DatagramSession, cause: CauseId) => void;
}

/** One client address and port with the endpoint that all its datagrams go to. */
export class DatagramSession extends Timer implements EndpointUser, DatagramHandler, SessionActivity {
  readonly upstream: string;
  countedBy: StreamEndpoint | undefined;
  /** The destination that selected the endpoint. It is replaced if a new configuration still allows this endpoint. */
  destination: StreamDestination;
  /** The number of datagrams from the client, and from the endpoint. */
  sent = 0;
  received = 0;
  traffic: SessionActivity['traffic'] = 'unanswered';
  activeAt = -Infinity;
  readonly #init: DatagramSessionInit;
  readonly #socket: DatagramSocket;
  readonly #startedAt = runningMs();
  /** Nothing more is sent. This is true from the start if no socket was available. */
  over = false;

  constructor(init: DatagramSessionInit) {
    super();
    this.#init = init;
    this.upstream = init.upstream;
    this.destination = init.destination;
    this.#socket = init.transport.createDatagramSocket(this);
    init.recorder.addAttempt(init.endpoint.endpoint);
    init.endpoint.add(this);
    const fault = this.#socket.connect(init.endpoint.endpoint);
    if (fault) this.onFault(fault);
  }

  get failover(): StreamFailover | undefined {
    return this.#init.failover;
  }

  send(datagram: Buffer): void {
    if (this.over) return;
    this.sent++;
    this.#init.recorder.bytesReceived += datagram.length;
    this.#init.wheel.arm(this, this.#init.idleMs);
    if (!this.#socket.send(datagram)) this.#fail();
  }

  onDatagram(datagram: Buffer): void {
    const { wheel, idleMs, endpoint, recorder, onReply } = this.#init;
    recorder.bytesSent += datagram.length;
    wheel.arm(this, idleMs);
    if (this.received++ === 0) {
      endpoint.reachability.succeeded();
      endpoint.report?.succeeded(runningMs() - this.#startedAt);
    }
    onReply(datagram);
  }

  /** The port is closed, or the endpoint is unreachable. */
  onFault(fault: TransportError): void {
    if (this.over) return;
    if (isExhaustion(fault)) this.end('udp-no-socket');
    else this.#fail();
  }

  #fail(): void {
    this.#init.endpoint.reachability.failed();
    this.#init.endpoint.report?.failed(runningMs() - this.#startedAt, 'connection failed');
    this.end('udp-endpoint-unreachable');
  }

  end(cause: CauseId): void {
    if (this.over) return;
    this.over = true;
    const { wheel, onOver } = this.#init;
    wheel.remove(this);
    this.countedBy?.remove(this);
    void this.#socket.close();
    onOver(this, cause);
  }

  /** Datagrams to a removed endpoint are lost, so the next one starts a session with another endpoint. */
  onMembership(membership: Membership): void {
    if (membership === 'removed') this.end('udp-route-changed');
  }

  override expire(): void {
    this.end('udp-idle-timeout');
  }
}
