import { runningMs } from '../../../shared/util/async/running-clock.js';
import type { CauseId } from '../../../shared/causes/causes.js';
import * as counter from '../../../shared/telemetry/engine-counters.js';
import { IdleWatch, type Carrier } from '../../base/time/idle-watch.js';
import { Timer } from '../../base/time/timer-wheel.js';
import { connectOptionsOf } from '../../pipeline/exchange/attempts/connecting.js';
import { Attempts, type Sender } from '../../pipeline/exchange/attempts/attempts.js';
import { type ForwardedBytes, RECEIVED, SENT } from '../../transport/forwarder.js';
import { type Connection, PENDING, type TransportError } from '../../transport/transport.js';
import { type ProxyEnds, writeProxyHeader } from '../proxy-protocol/write-proxy-header.js';
import type { BalancedUpstream } from '../../backends/upstream/balanced-upstream.js';
import { stalledMsOf } from '../../transport/tcp-info.js';
import { isLocalFault } from '../../transport/transport-faults.js';
import type { StreamRefusal } from './address-check.js';
import type { ConnectionRecorder } from './connection-recorder.js';
import type { RelayServices } from './relay-services.js';
import type { StreamFailover } from './stream-failover.js';
import type { EndpointUser, Membership, StreamEndpoint } from '../../backends/upstream/stream-endpoint.js';
import { type RelayOwner, RelaySide } from './relay-side.js';

/** How long a relay continues after its endpoint was removed, in ms, so that long sessions can end by themselves. */
const REMOVED_ENDPOINT_MS = 60_000;
/** How often a relay checks that its unready endpoint is still reachable, in ms. */
const UNREADY_CHECK_MS = 2_000;
/** How long such an endpoint may acknowledge nothing, in ms. */
const UNREACHABLE_MS = 60_000;

/** Nothing has been relayed, so every failure counts as one to connect. */
const NOT_CONNECTED = { failure: { kind: 'connect', detail: '' }, method: '', reused: false } as const;

/** The origin of a connection, and the bytes already received on it. */
export interface Arrival {
  /** Both ends of the client's connection. */
  readonly ends: ProxyEnds;
  /** The bytes already read. The buffer is not modified afterwards. */
  readonly received: Buffer;
  /** The SNI name of a TLS client. */
  readonly serverName?: string;
}

export interface RelayInit {
  readonly recorder: ConnectionRecorder;
  /** The idle timeout in ms. 0 means none. */
  readonly idleMs: number;
  /** If undefined, the client is rejected. */
  readonly upstream: BalancedUpstream<StreamEndpoint> | undefined;
  readonly failover?: StreamFailover | undefined;
  /** Set if the client is denied, no route has its server name, or the namespace of the backend is throttled. */
  readonly refusal?: StreamRefusal | undefined;
  readonly onOver: (relay: Relay) => void;
}

/**
 * Relays bytes between a client and an endpoint, each direction independently, until both have ended or one
 * fails.
 *
 * It connects to the endpoint at once, because in many protocols the server sends first.
 */
export class Relay extends Timer implements Sender<StreamEndpoint>, RelayOwner, EndpointUser, Carrier {
  countedBy: StreamEndpoint | undefined;
  readonly #services: RelayServices;
  readonly #init: RelayInit;
  readonly #bytes: ForwardedBytes;
  readonly #client: RelaySide;
  #backend: RelayInit['upstream'];
  #attempts: Attempts<StreamEndpoint>;
  /** The bytes that the client sent before the relay started. */
  #received: Buffer;
  readonly #ends: ProxyEnds;
  #upstream: RelaySide | undefined;
  #endpoint: StreamEndpoint | undefined;
  #connectingSince = 0;
  #established = false;
  #isEndpointRemoved = false;
  #idleWatch: IdleWatch | undefined;

  constructor(services: RelayServices, init: RelayInit, client: Connection, arrival: Arrival) {
    super();
    this.#services = services;
    this.#init = init;
    this.#received = arrival.received;
    this.#ends = arrival.ends;
    this.#backend = init.upstream;
    this.#attempts = this.#newAttempts();
    this.#bytes = services.counts.bytes(init.recorder.listener);
    init.recorder.bytesReceived = arrival.received.length;
    this.#client = new RelaySide(this, {
      bytes: this.#bytes,
      direction: RECEIVED,
      connect: (handler) => {
        client.handler = handler;
        return client;
      },
    });
  }

  #newAttempts(): Attempts<StreamEndpoint> {
    return new Attempts(this, this.#services.wheel, { address: this.#ends.source.address });
  }

  start(): void {
    this.#client.connection.pause();
    const { upstream, refusal } = this.#init;
    if (refusal) this.close(refusal.cause, refusal.detail);
    else if (!upstream || this.#attempts.begin(upstream)) this.close('tcp-no-backend');
  }

  /** Resets both connections, because an orderly close might be mistaken for the end of the data. */
  close(cause: CauseId, detail?: string): void {
    // The record does not wait for the sockets to close, because the access log is flushed at once after a shutdown.
    this.#recorderWithBytes().endWith(cause, detail);
    this.#client.connection.reset();
    if (this.#established) this.#upstream?.connection.reset();
    else this.#upstream?.connection.destroy();
  }

  sideConnected(upstream: RelaySide): void {
    const { buffers, counters } = this.#services;
    this.#established = true;
    this.#endpoint?.reachability.succeeded();
    this.#endpoint?.reachability.endConnecting();
    this.#recordConnection(undefined);
    this.#endpoint?.report?.succeeded(runningMs() - this.#connectingSince);
    count(counters, counter.UPSTREAM_CONNECTIONS_ACTIVE, 1);
    count(counters, counter.UPSTREAM_CONNECTIONS_TOTAL, 1);
    const client = this.#client;
    client.joinTo(upstream.connection, buffers);
    upstream.joinTo(client.connection, buffers);
    const received = this.#received;
    this.#received = NOTHING;
    this.#bytes[RECEIVED] = (this.#bytes[RECEIVED] ?? 0) + received.length;
    const first = this.#introduce(received);
    const isTaken = first.length === 0 || upstream.connection.write(first) !== PENDING;
    if (client.ended) upstream.connection.end();
    else if (isTaken) client.connection.resume();
    upstream.connection.resume();
    const { idleMs } = this.#init;
    if (idleMs > 0) this.#idleWatch = new IdleWatch(this, this.#services.wheel, idleMs);
  }

  /** Sends the PROXY header ahead of the client's bytes, if the backend expects one. */
  #introduce(received: Buffer): Buffer {
    const { proxyProtocol: version, tls } = this.#endpoint ?? {};
    return version && !tls ? Buffer.concat([writeProxyHeader(version, this.#ends), received]) : received;
  }

  get carried(): number {
    return this.#client.forwarded + (this.#upstream?.forwarded ?? 0);
  }

  stalledMs(): number {
    return Math.min(stalledMsOf(this.#client.connection), stalledMsOf(this.#upstream?.connection));
  }

  onIdle(): void {
    this.close('tcp-idle-timeout');
  }

  /** Half-close: the end of one direction is passed on, and the other goes on until it ends. */
  sideEnded(side: RelaySide): void {
    if (this.#established) this.#otherOf(side)?.connection.end();
  }

  sideClosed(side: RelaySide, error: TransportError | undefined): void {
    const other = this.#otherOf(side);
    if (this.#established ? error : side === this.#client) this.#recordLoss(side, error?.code);
    if (side !== this.#client && !this.#established) this.#connectFailed(error);
    else if (!other || other.closed) this.#finish();
    else if (!this.#established) other.connection.destroy();
    // After both FINs each connection closes by itself, once it has sent everything.
    else if (error !== undefined || !side.ended || !other.ended) other.connection.reset();
  }

  /** A connection has failed, or the client has left before the backend accepted. */
  #recordLoss(side: RelaySide, code: string | undefined): void {
    const recorder = this.#recorderWithBytes();
    const isClient = side === this.#client;
    if (this.#established && code === 'ETIMEDOUT')
      recorder.endWith('peer-unreachable', isClient ? '' : 'the backend');
    else recorder.end(isClient ? 'client' : 'upstream', code);
  }

  onMembership(membership: Membership): void {
    const { wheel } = this.#services;
    this.#isEndpointRemoved = membership === 'removed';
    if (membership === 'in-use') wheel.disarm(this);
    else wheel.arm(this, this.#isEndpointRemoved ? REMOVED_ENDPOINT_MS : UNREADY_CHECK_MS);
  }

  override expire(): void {
    if (this.#isEndpointRemoved) this.close('tcp-endpoint-removed');
    else if (this.#isEndpointUnreachable()) this.close('peer-unreachable', 'the backend');
    else this.#services.wheel.arm(this, UNREADY_CHECK_MS);
  }

  /** The pods of a dead node stay listed. Keepalive ends an idle relay, but TCP retransmits data for a quarter of an hour. */
  #isEndpointUnreachable(): boolean {
    const connection = this.#established ? this.#upstream?.connection : undefined;
    return connection?.probePeer?.() === false && stalledMsOf(connection) >= UNREACHABLE_MS;
  }

  /** Adds the relayed bytes to the record, which the caller then ends. */
  #recorderWithBytes(): ConnectionRecorder {
    const { recorder } = this.#init;
    if (recorder.isEnded) return recorder;
    recorder.bytesReceived += this.#client.forwarded;
    recorder.bytesSent = this.#upstream?.forwarded ?? 0;
    return recorder;
  }

  sendTo(choice: StreamEndpoint): void {
    this.#endpoint = choice;
    this.#init.recorder.addAttempt(choice.endpoint);
    choice.add(this);
    this.#connectingSince = runningMs();
    choice.reachability.beginConnecting();
    this.#upstream = new RelaySide(this, {
      bytes: this.#bytes,
      direction: SENT,
      connect: (handler) => this.#services.transport.connect(connectOptionsOf(choice), handler),
    });
  }

  #connectFailed(error: TransportError | undefined): void {
    count(this.#services.counters, counter.UPSTREAM_CONNECT_FAILURES, 1);
    const failed = this.#endpoint;
    // A client that disconnects meanwhile also ends the attempt.
    if (!this.#client.closed && !isLocalFault(error, failed?.reachability)) {
      failed?.reachability.failed();
      failed?.report?.failed(runningMs() - this.#connectingSince, 'connection failed');
      this.#recordConnection(error?.message ?? 'connection failed');
    }
    failed?.reachability.endConnecting();
    this.#leaveEndpoint();
    this.#upstream = undefined;
    if (this.#client.closed) this.#finish();
    else this.#tryNext(error);
  }

  #tryNext(error: TransportError | undefined): void {
    if (this.#init.failover?.isBackendLost === true && this.#failOver(false)) return;
    if (!this.#attempts.repeatAfter(NOT_CONNECTED) && !this.#failOver(true))
      this.close('tcp-connect-failed', error?.code);
  }

  /** Connects to another backend of the route. Returns false if there is none. */
  #failOver(isLastResort: boolean): boolean {
    const { failover } = this.#init;
    if (failover?.next(isLastResort) !== true) return false;
    this.#init.recorder.upstream = failover.upstream;
    this.#backend = this.#services.upstreams.get(failover.upstream ?? '');
    this.#attempts = this.#newAttempts();
    return !this.#attempts.begin(this.#backend);
  }

  #recordConnection(problem: string | undefined): void {
    if (this.#backend && this.#endpoint)
      this.#services.backends?.recordConnection(this.#backend.key, this.#endpoint.endpoint, problem);
  }

  #finish(): void {
    const { counts, counters, buffers } = this.#services;
    if (this.#established) count(counters, counter.UPSTREAM_CONNECTIONS_ACTIVE, -1);
    this.#idleWatch?.stop();
    this.#leaveEndpoint();
    this.#client.release(buffers);
    this.#upstream?.release(buffers);
    counts.closed(this.#init.recorder.listener);
    this.#recorderWithBytes().end('complete');
    this.#init.onOver(this);
  }

  #leaveEndpoint(): void {
    this.#services.wheel.remove(this);
    this.countedBy?.remove(this);
    this.#endpoint = undefined;
  }

  #otherOf(side: RelaySide): RelaySide | undefined {
    return side === this.#client ? this.#upstream : this.#client;
  }
}

const NOTHING = Buffer.alloc(0);

function count(counters: Float64Array, cell: number, by: number): void {
  counters[cell] = (counters[cell] ?? 0) + by;
}
