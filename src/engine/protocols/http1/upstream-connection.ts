import { connectCauseOf } from '../../pipeline/exchange/attempts/failure-causes.js';
import { CAUSES } from '../../../shared/causes/causes.js';
import { reportCause } from '../../../shared/causes/report-cause.js';
import { stalledMsOf } from '../../transport/tcp-info.js';
import * as counter from '../../../shared/telemetry/engine-counters.js';
import type { Fields } from '../../pipeline/exchange/message/fields.js';
import type { BodyChunk } from '../../pipeline/exchange/body/body-chunk.js';
import { Timer } from '../../base/time/timer-wheel.js';
import type { TunnelCodec, TunnelEnd } from '../../pipeline/exchange/tunnel.js';
import {
  ANY,
  type OutboundRequest,
  type UpstreamHandler,
  type UpstreamStream,
} from '../../pipeline/exchange/backend/upstream.js';
import type { UpstreamFailure } from '../../pipeline/exchange/backend/upstream-failure.js';
import {
  PENDING,
  type Connection,
  type ConnectionHandler,
  type TransportError,
  type WriteOutcome,
} from '../../transport/transport.js';
import type { UpstreamEndpoint } from '../../../shared/ir/upstream.js';
import type { ConnectionOwner } from './connection-owner.js';
import type { Http1UpstreamWorker } from './http1-upstream-worker.js';
import type { RawResponseHead } from './raw-heads.js';
import { RequestWriter } from './request-writer.js';
import {
  AWAITING_HEAD,
  BODY,
  BODY_CLOSE,
  COMPLETE,
  HEAD,
  MALFORMED,
  ResponseReader,
  TUNNEL,
} from './response-reader.js';
import { type Evictable, IDLE_GRACE_MS, isMoving } from '../../base/time/idle-connections.js';
import {
  type BackendConnection,
  backendConnections,
  CLOSING,
  SHED,
} from '../../pipeline/exchange/attempts/backend-connections.js';
import { isLocalFault } from '../../transport/transport-faults.js';
import type { RosterMember } from '../../../shared/util/collections/roster.js';

const REFUSED_TRAILERS: UpstreamFailure = {
  kind: 'early',
  cause: 'request-trailers-too-large',
  detail: CAUSES['request-trailers-too-large'].text,
  isLocal: true,
};

const CONNECTING = 0;
const CONNECTED = 1;
const CLOSED = 2;

/**
 * How long an idle connection keeps its buffer, in ms. Giving the transport a new buffer allocates each time,
 * so busy connections keep theirs.
 */
const WARM_MS = 2_000;
/** How long a backend may accept none of the last bytes of a tunnel, in ms. */
const FLUSH_MS = 60_000;
/** A connection that has delivered nothing for this long may be dead, if its client gives up. */
const SILENT_MS = 1_000;
/** How long a request waits for its response before the connection is probed, in ms. */
const PROBE_MS = 3_000;
const PROBE_AGAIN_MS = 1_000;

/** An HTTP/1.1 connection to a backend. It carries one request at a time, and is idle in its pool between requests. */
export class Http1UpstreamConnection
  extends Timer
  implements UpstreamStream, TunnelCodec, Evictable, BackendConnection
{
  readonly endpoint: UpstreamEndpoint;
  readonly readsAfterWriteFailure = true;
  reused = false;
  rosterIndex = -1;
  /** Its place among the connections of its endpoint. `rosterIndex` belongs to `backendConnections`. */
  readonly inConnector: RosterMember & { readonly connection: Http1UpstreamConnection } = {
    rosterIndex: -1,
    connection: this,
  };
  readonly #worker: Http1UpstreamWorker;
  readonly #owner: ConnectionOwner<Http1UpstreamConnection>;
  readonly #request: RequestWriter;
  readonly #response: ResponseReader;
  #transport: Connection | undefined;
  #state = CONNECTING;
  #handler: UpstreamHandler | undefined;
  #namespace: string | undefined;
  #parkedAt = 0;
  /** How long the connection stays in the pool after it has released its buffer. */
  #coldMs = 0;
  /** The handler holds the last chunk until it resumes the stream. */
  #borrowed = false;
  /** A handler callback is running, so the buffer may be in use. */
  #calling = false;
  /** `sendData` returned `PENDING`. */
  #owesDrain = false;
  #ended = false;
  /**
   * The transport announces each read. No buffer is needed until then, so all connections reuse the one in the CPU
   * cache.
   */
  #isNotifiedOfReads = false;

  constructor(
    worker: Http1UpstreamWorker,
    owner: ConnectionOwner<Http1UpstreamConnection>,
    endpoint: UpstreamEndpoint,
  ) {
    super();
    this.#worker = worker;
    this.#owner = owner;
    this.endpoint = endpoint;
    this.#request = new RequestWriter(worker, owner.isSingleUse);
    this.#response = new ResponseReader(worker);
  }

  /** The keep-alive timeout that the backend announced, in seconds, or 0 if it announced none. */
  get keepAliveSeconds(): number {
    return this.#response.keepAliveSeconds;
  }

  get isSending(): boolean {
    return this.#request.pending;
  }

  /** TLS reports writes before the kernel has them, and unread session tickets turn a close into a reset. */
  get isAbortLossy(): boolean {
    return this.#transport?.tlsSession() !== undefined;
  }

  get isConnecting(): boolean {
    return this.#state === CONNECTING;
  }

  /** How long it has been idle. */
  get idleMs(): number {
    return this.#worker.wheel.elapsedMs - this.#parkedAt;
  }

  get evictableAfterMs(): number {
    return this.#isIdle() ? IDLE_GRACE_MS : Infinity;
  }

  get namespace(): string | undefined {
    return this.#handler ? this.#namespace : undefined;
  }

  get isTransferring(): boolean {
    return this.#borrowed || ((this.#response.begun || !this.#request.done) && isMoving(this.#transport));
  }

  stalledMs(): number {
    return stalledMsOf(this.#transport);
  }

  shed(): void {
    this.#failWith(SHED);
  }

  evict(): void {
    this.#destroy();
  }

  #isIdle(): boolean {
    return this.#state === CONNECTED && this.#response.phase === COMPLETE;
  }

  /** `connect` begins a connection with this as its handler. */
  connect(connect: (handler: ConnectionHandler) => Connection): void {
    backendConnections.add(this);
    this.#owner.reachability?.beginConnecting();
    this.#transport = connect(this);
    this.#request.attach(this.#transport);
    this.#response.attach(this.#transport);
  }

  /** Sends a request; only when idle or connecting. */
  begin({ head, chunk, namespace, reuse }: OutboundRequest, handler: UpstreamHandler): void {
    this.#namespace = namespace;
    this.#handler = handler;
    this.#response.expect(head);
    if (this.#state === CONNECTED) {
      this.reused = true;
      // Only a request that can be repeated gains from a probe. On a new connection, unacknowledged data may only mean
      // that the backend's accept queue is full.
      if (reuse === ANY && chunk.last) this.#worker.wheel.arm(this, PROBE_MS);
      else this.#worker.wheel.disarm(this);
      if (!this.#isNotifiedOfReads) this.#response.takeBuffer();
    }
    this.#request.begin(head, chunk);
  }

  /** Waits in the pool for the next request for `ms`. The buffer is released after a short time. */
  park(ms: number): void {
    this.#parkedAt = this.#worker.wheel.elapsedMs;
    this.#coldMs = Math.max(ms - WARM_MS, 0);
    this.#worker.wheel.arm(this, Math.min(ms, WARM_MS));
  }

  /** Closes an idle connection, or marks a busy one to be closed after its response. */
  retire(): void {
    if (this.#isIdle()) this.#closeUnused();
    else this.#response.keeps = false;
  }

  onAddressGone(): void {
    this.retire();
  }

  /** Closes immediately. A request in progress fails. */
  close(): void {
    if (this.#handler) this.#failWith(CLOSING);
    else this.#destroy();
  }

  // — the exchange —

  sendData(chunk: BodyChunk): WriteOutcome {
    const outcome = this.#request.data(chunk);
    if (outcome === PENDING) this.#owesDrain = true;
    if (this.#response.phase === TUNNEL && chunk.last) {
      this.#transport?.end();
      this.#closeTunnel();
    }
    return outcome;
  }

  sendTrailers(fields: Fields): void {
    this.#request.trailers(fields);
  }

  resume(): void {
    if (!this.#borrowed) return;
    this.#borrowed = false;
    if (this.#state === CLOSED) return;
    this.#transport?.resume();
  }

  tunnelEnd(): TunnelEnd | undefined {
    const { pending, done } = this.#request;
    const isOpen = this.#response.phase === TUNNEL && !done && !this.#ended;
    const isStill = !this.#borrowed && !pending;
    return isOpen && isStill && this.#transport ? { connection: this.#transport, codec: this } : undefined;
  }

  holdReading(): void {
    this.#borrowed = true;
    this.#transport?.pause();
  }

  awaitDrain(): void {
    this.#request.pending = true;
    this.#owesDrain = true;
  }

  abort(isLate = false): void {
    const isUnanswered = this.reused && this.#handler !== undefined && !this.#response.begun;
    this.#handler = undefined;
    this.#destroy();
    if (isUnanswered && (isLate || this.idleMs >= SILENT_MS)) this.#owner.onSilent(this.idleMs);
  }

  halfClose(): void {
    this.#ended = true;
    this.#transport?.end();
  }

  // — the backend —

  onConnect(): void {
    if (this.#state !== CONNECTING) return;
    this.#state = CONNECTED;
    this.#owner.reachability?.succeeded();
    this.#owner.reachability?.endConnecting();
    this.#worker.count(counter.UPSTREAM_CONNECTIONS_ACTIVE, 1);
    this.#worker.count(counter.UPSTREAM_CONNECTIONS_TOTAL, 1);
    this.#response.takeBuffer();
    this.#transport?.resume();
    this.#request.flush();
    this.#reportDrain();
  }

  onSecure(): void {
    // `onConnect` comes after the handshake.
  }

  onDrain(): void {
    this.#request.pending = false;
    this.#reportDrain();
  }

  beforeRead(): void {
    this.#isNotifiedOfReads = true;
    if (this.#handler) this.#response.takeBuffer();
  }

  onRead(_buffer: Buffer, length: number): void {
    const handler = this.#handler;
    if (!handler) {
      // Unsolicited bytes would be read as the response to another client's next request. They are usually a
      // 408.
      this.#worker.count(counter.UPSTREAM_POISONED_TOTAL, 1);
      reportCause('backend-unsolicited-data', { remoteAddress: this.endpoint.address });
      this.#drop();
      return;
    }
    const { head, chunk } = this.#worker;
    switch (this.#response.read(length, handler)) {
      case HEAD:
        if (this.#response.phase === TUNNEL) this.#request.beginTunnel();
        this.#deliver(head, chunk);
        this.#worker.expireHead();
        return;
      case BODY:
        this.#deliver(undefined, chunk);
        return;
      case MALFORMED:
        this.#refuseResponse();
        return;
      default:
      // More input is needed, or the handler has aborted.
    }
  }

  onEnd(): void {
    this.#ended = true;
    const { phase, begun } = this.#response;
    switch (phase) {
      case AWAITING_HEAD:
        if (begun) this.#fail('protocol', 'the backend closed the connection during the response headers');
        else this.#fail('early', 'the backend closed the connection before responding');
        return;
      case BODY_CLOSE:
        this.#response.complete();
        this.#deliver(undefined, this.#worker.chunk.clear(true));
        return;
      case TUNNEL:
        this.#handler?.onUpstreamData(this.#worker.chunk.clear(true));
        this.#closeTunnel();
        return;
      case COMPLETE:
        this.#drop();
        return;
      default:
        this.#fail('truncated', 'the backend closed the connection during the response');
    }
  }

  onClose(error: TransportError | undefined): void {
    if (this.#state === CLOSED) {
      this.#worker.wheel.remove(this);
      return;
    }
    const code = error?.code ?? 'closed';
    if (this.#request.hasRefusedTrailers) this.#failWith(REFUSED_TRAILERS);
    else if (this.#state === CONNECTING) {
      this.#worker.count(counter.UPSTREAM_CONNECT_FAILURES, 1);
      const kind = this.#owner.kindOf(error);
      const isLocal = isLocalFault(error, this.#owner.reachability);
      if (!isLocal) this.#owner.reachability?.failed();
      this.#failWith({ kind, cause: connectCauseOf(kind, error), detail: error?.message ?? code, isLocal });
    } else if (this.#isIdle()) this.#drop();
    else if (!this.#response.begun) this.#fail('early', code);
    else this.#fail('truncated', code);
  }

  /** Called when the idle timeout expires, the time until a probe, or the time for the last bytes of a tunnel. */
  override expire(): void {
    if (this.#state === CLOSED) this.#checkFlush();
    else if (this.#handler && !this.#response.begun) {
      this.#probe();
      return;
    }
    if (!this.#isIdle()) return;
    this.#owner.onKept(this.idleMs);
    if (this.#coldMs > 0) {
      this.#worker.wheel.arm(this, this.#coldMs);
      this.#coldMs = 0;
      this.#response.giveBuffer();
    } else this.#closeUnused();
  }

  #closeUnused(): void {
    reportCause('backend-connection-unused');
    this.#destroy();
  }

  #checkFlush(): void {
    const leftMs = FLUSH_MS - this.stalledMs();
    if (leftMs > 0) this.#worker.wheel.arm(this, leftMs);
    else {
      reportCause('send-timeout', { remoteAddress: this.endpoint.address });
      this.#transport?.reset();
    }
  }

  #probe(): void {
    if (this.#transport?.probePeer?.() !== false) return;
    this.#worker.wheel.arm(this, PROBE_AGAIN_MS);
    this.#handler?.onUpstreamSilent?.();
  }

  /** Called when the backend closes an idle connection. */
  #drop(): void {
    this.#owner.onDropped(this.idleMs);
    this.#destroy();
  }

  // — the response —

  /** Delivers a chunk, preceded by the head if there is one. */
  #deliver(head: RawResponseHead | undefined, chunk: BodyChunk): void {
    const handler = this.#handler;
    if (!handler) return;
    const isOver = this.#response.phase === COMPLETE;
    const trailers = isOver && !chunk.last ? this.#response.trailers : undefined;
    if (!head && chunk.length === 0 && !isOver) return;
    if (isOver && !trailers) this.#handler = undefined;
    this.#calling = true;
    let outcome = head ? handler.onUpstreamHead(head, chunk) : handler.onUpstreamData(chunk);
    if (trailers && this.#handler) {
      this.#handler = undefined;
      handler.onUpstreamTrailers(trailers);
      // It is no longer known whether the chunk's bytes were accepted.
      outcome = PENDING;
    }
    this.#calling = false;
    if (isOver) this.#complete(outcome);
    else if (outcome === PENDING && this.#handler) this.holdReading();
  }

  #complete(outcome: WriteOutcome): void {
    if (this.#state !== CONNECTED) return;
    if (outcome === PENDING) this.#response.leaveBuffer();
    const { done, pending } = this.#request;
    if (!this.#response.keeps || this.#ended || !done || pending) {
      this.#destroy();
      return;
    }
    if (this.#isNotifiedOfReads) this.#response.giveBuffer();
    else this.#response.takeBuffer();
    this.#owner.onIdle(this);
  }

  #fail(kind: UpstreamFailure['kind'], detail: string): void {
    this.#failWith({ kind, detail, status: this.#response.brokenStatus });
  }

  #refuseResponse(): void {
    const { problem: cause, brokenStatus: status } = this.#response;
    this.#failWith({ kind: 'protocol', cause, detail: CAUSES[cause].text, status });
  }

  #failWith(failure: UpstreamFailure): void {
    const handler = this.#handler;
    this.#handler = undefined;
    this.#destroy();
    handler?.onUpstreamFailure(failure);
  }

  // — ends —

  /** Closes after both directions have ended. Pending writes are sent first. */
  #closeTunnel(): void {
    if (!this.#ended || !this.#request.done) return;
    this.#handler = undefined;
    if (this.#request.pending || this.#state === CLOSED) return;
    // Batched and TLS writes report `WRITTEN` before the kernel has the bytes.
    this.#transport?.close();
    this.#leave();
    this.#worker.wheel.arm(this, FLUSH_MS);
  }

  #reportDrain(): void {
    if (this.#request.pending) return;
    if (this.#owesDrain) {
      this.#owesDrain = false;
      this.#handler?.onUpstreamDrain();
    } else if (this.#response.phase === TUNNEL) this.#closeTunnel();
  }

  #destroy(): void {
    if (this.#state === CLOSED) return;
    // An orderly close would be mistaken for the end of the client's data.
    if (this.#response.phase === TUNNEL && !this.#request.done) this.#transport?.reset();
    else this.#transport?.destroy();
    this.#leave();
  }

  #leave(): void {
    if (this.#state === CONNECTED) this.#worker.count(counter.UPSTREAM_CONNECTIONS_ACTIVE, -1);
    else if (this.#state === CONNECTING) this.#owner.reachability?.endConnecting();
    this.#state = CLOSED;
    backendConnections.delete(this);
    this.#worker.wheel.remove(this);
    this.#response.stop(!this.#calling && !this.#borrowed);
    this.#owner.onGone(this);
  }
}
