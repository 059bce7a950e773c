import type { UpstreamEndpoint } from '../../../shared/ir/upstream.js';
import { connectFailureOf, connectOptionsOf } from '../../pipeline/exchange/attempts/connecting.js';
import {
  ANY,
  CERTAIN,
  type EndpointConnector,
  type ConnectLimits,
  type OutboundRequest,
  type Reuse,
  type UpstreamHandler,
  type UpstreamStream,
} from '../../pipeline/exchange/backend/upstream.js';
import type { ClientTlsOptions, TransportError } from '../../transport/transport.js';
import type { Reachability } from '../../pipeline/exchange/attempts/reachability.js';
import { logsInConnection } from '../../pipeline/exchange/authentication/connection-logins.js';
import { BoundConnections } from './bound-connections.js';
import type { ConnectionOwner } from './connection-owner.js';
import type { Http1UpstreamWorker } from './http1-upstream-worker.js';
import { Http1UpstreamConnection } from './upstream-connection.js';
import { Roster } from '../../../shared/util/collections/roster.js';

/** The options for connecting to an endpoint. */
export interface ConnectorOptions {
  readonly endpoint: UpstreamEndpoint;
  readonly reachability?: Reachability;
  readonly connectTimeoutMs: number;
  /** Each connection carries only one request. */
  readonly isSingleUse?: boolean;
  readonly tls?: ClientTlsOptions;
}

/** The maximum number of idle connections kept for one endpoint. */
const MAX_IDLE = 256;
const IDLE_MS = 60_000;

/**
 * A worker's HTTP/1.1 connections to one endpoint. The most recently used connection is reused first, so that surplus
 * connections time out and close.
 */
export class Http1Connector implements EndpointConnector, ConnectionOwner<Http1UpstreamConnection> {
  readonly endpoint: UpstreamEndpoint;
  readonly reachability: Reachability | undefined;
  readonly isSingleUse: boolean;
  readonly #worker: Http1UpstreamWorker;
  readonly #options: ConnectorOptions;
  readonly #idle: Http1UpstreamConnection[] = [];
  readonly #allowance = new IdleAllowance();
  readonly #all = new Roster<Http1UpstreamConnection['inConnector']>();
  #bound: BoundConnections | undefined = undefined;
  /** When the backend last closed an idle connection, on the clock of the wheel. */
  #droppedAt = 0;
  #retired = false;

  constructor(worker: Http1UpstreamWorker, options: ConnectorOptions) {
    this.#worker = worker;
    this.#options = options;
    this.endpoint = options.endpoint;
    this.reachability = options.reachability;
    this.isSingleUse = options.isSingleUse ?? false;
  }

  open(request: OutboundRequest, handler: UpstreamHandler): UpstreamStream {
    const connection = this.#bound?.take(request) ?? this.#take(request.reuse) ?? this.#connect(request);
    if (logsInConnection(request.head.fields))
      (this.#bound ??= new BoundConnections()).begin(connection, request, handler);
    else connection.begin(request, handler);
    return connection;
  }

  retire(): void {
    this.#retired = true;
    for (const { connection } of this.#all.list()) connection.retire();
  }

  close(): void {
    this.#retired = true;
    for (const { connection } of this.#all.list()) connection.close();
  }

  onIdle(connection: Http1UpstreamConnection): void {
    if (this.#retired || this.isSingleUse) {
      connection.retire();
      return;
    }
    if (this.#bound?.keep(connection) !== true) {
      // The newest connection is the one that any request may use.
      if (this.#idle.length >= MAX_IDLE) this.#idle[0]?.retire();
      this.#idle.push(connection);
    }
    connection.park(idleMsOf(connection.keepAliveSeconds));
  }

  /** Returns the most recently used idle connection, unless the backend might close it during the request. */
  #take(reuse: Reuse): Http1UpstreamConnection | undefined {
    if (reuse === ANY) return this.#idle.pop();
    const latest = reuse === CERTAIN ? this.#idle.at(-1) : undefined;
    return latest && this.#isCertain(latest) ? this.#idle.pop() : undefined;
  }

  #isCertain({ keepAliveSeconds, idleMs }: Http1UpstreamConnection): boolean {
    // If the backend announces a keep-alive timeout, no connection stays idle for longer.
    if (keepAliveSeconds > 0 || idleMs <= this.#allowance.certainMs) return true;
    // A connection that was passed over, and has stayed open since the last early close, corrects a low estimate.
    this.#allowance.kept(
      Math.min(this.#idle[0]?.idleMs ?? 0, this.#worker.wheel.elapsedMs - this.#droppedAt),
    );
    return idleMs <= this.#allowance.certainMs;
  }

  /** A lost node or NAT entry takes all connections with it, and each would cost another request its timeout. */
  onSilent(silentMs: number): void {
    for (const connection of this.#idle.filter(({ idleMs }) => idleMs >= silentMs)) connection.retire();
  }

  onKept(idleMs: number): void {
    this.#allowance.kept(idleMs);
  }

  onDropped(idleMs: number): void {
    this.#droppedAt = this.#worker.wheel.elapsedMs;
    this.#allowance.closed(idleMs);
  }

  onGone(connection: Http1UpstreamConnection): void {
    this.#all.delete(connection.inConnector);
    this.#bound?.forget(connection);
    const at = this.#idle.indexOf(connection);
    if (at >= 0) this.#idle.splice(at, 1);
  }

  kindOf(error: TransportError | undefined): 'connect' | 'exhausted' | 'tls' {
    return connectFailureOf(error, this.#options.tls !== undefined);
  }

  #connect(limits: ConnectLimits): Http1UpstreamConnection {
    const connection = new Http1UpstreamConnection(this.#worker, this, this.endpoint);
    this.#all.add(connection.inConnector);
    connection.connect((handler) =>
      this.#worker.transport.connect(connectOptionsOf(this.#options, limits), handler),
    );
    return connection;
  }
}

/**
 * Shorter than the backend's `Keep-Alive: timeout`, so that the backend does not close while a request is in transit.
 */
function idleMsOf(keepAliveSeconds: number): number {
  if (keepAliveSeconds === 0) return IDLE_MS;
  return Math.min(IDLE_MS, Math.max(keepAliveSeconds * 1000 - 1000, keepAliveSeconds * 500));
}

/** Nearly every server keeps an idle connection at least this long, in ms. */
const LEAST_MS = 500;
/** The share of an observed idle time that is considered safe, because the connection may have been about to close. */
const CERTAIN_SHARE = 0.75;

/**
 * Learns from past connections how long a backend reliably keeps an idle one. A backend may close a
 * connection just as a request is in transit (RFC 9112 section 9.3.1), and a request that cannot be retried
 * is then lost.
 */
class IdleAllowance {
  certainMs = LEAST_MS;

  /** Records that a connection is still open after being idle for this long. */
  kept(ms: number): void {
    this.certainMs = Math.max(this.certainMs, ms * CERTAIN_SHARE);
  }

  /**
   * Records that the backend closed a connection after this idle time. A restart looks the same, so `kept` may raise
   * the estimate again.
   */
  closed(ms: number): void {
    this.certainMs = Math.min(this.certainMs, ms / 2);
  }
}
