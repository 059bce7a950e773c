import * as counter from '../../../shared/telemetry/engine-counters.js';
import type { Counters } from '../../../shared/telemetry/engine-counters.js';
import { connectOptionsOf } from '../../pipeline/exchange/attempts/connecting.js';
import type { RequestHead } from '../../pipeline/exchange/message/heads.js';
import type { TimerWheel } from '../../base/time/timer-wheel.js';
import {
  type EndpointConnector,
  FRESH,
  type ConnectLimits,
  type OutboundRequest,
  type UpstreamHandler,
} from '../../pipeline/exchange/contracts/upstream.js';
import type { UpstreamEndpoint } from '../../../shared/ir/upstream.js';
import { NO_HANDLER } from '../../transport/transport-faults.js';
import type { ClientTlsOptions, Transport } from '../../transport/transport.js';
import type { Reachability } from '../../pipeline/exchange/attempts/reachability.js';
import type { WatchLimits } from './connection-watch.js';
import type { PeerSettings } from './settings.js';
import { Http2UpstreamConnection, type UpstreamConnectionOwner } from './upstream-connection.js';
import type { Http2UpstreamStream } from './upstream-stream.js';

export interface Http2ConnectorOptions {
  readonly transport: Transport;
  readonly endpoint: UpstreamEndpoint;
  readonly reachability?: Reachability;
  /** Time in ms to open a connection. */
  readonly connectTimeoutMs: number;
  /** Enables HTTP/2 over TLS, and `alpn` must be `['h2']`. If absent, h2c with prior knowledge is used. */
  readonly tls?: ClientTlsOptions;
  readonly wheel: TimerWheel;
  readonly counters: Counters;
  /** Connections that may be open at a time. */
  readonly maxConnections?: number;
  readonly limits?: WatchLimits;
}

/** The number of connections used while they have free streams. Fewer connections mean more frames in each write. */
const FEW_CONNECTIONS = 4;
/** The number of streams on every connection before another of those few connections is opened. */
const STREAMS_BEFORE_ANOTHER = 128;
/** The connection limit when all connections are full, as with long-lived streams. Beyond it, requests wait. */
const MAX_CONNECTIONS = 256;
/** The part of them that requests above the backend's header limit may take. Beyond it, they share connections with each other. */
const LARGE_HEADS_SHARE = 0.25;
/**
 * gRPC servers allow one PING per five minutes on a quiet connection, and close connections that send more
 * (`too_many_pings`). TCP keep-alive and `SilenceWatch` detect a dead host sooner.
 */
const QUIET_MS = 330_000;
const LIMITS: WatchLimits = {
  headMs: 60_000,
  idleMs: 90_000,
  writeMs: 60_000,
  stallMs: 2_500,
  quietMs: QUIET_MS,
};

/** One unread upload can use up the window of a whole connection, as with Go's server. */
function canServe(connection: Http2UpstreamConnection, hasBody: boolean): boolean {
  return connection.hasRoom && (!hasBody || connection.sendWindow > 0);
}

function isBetter(one: Http2UpstreamConnection, other: Http2UpstreamConnection, hasBody: boolean): boolean {
  const serves = canServe(one, hasBody);
  return serves === canServe(other, hasBody) ? one.load < other.load : serves;
}

/** Requests to one endpoint over a few multiplexed HTTP/2 connections. */
export class Http2Connector implements EndpointConnector, UpstreamConnectionOwner {
  readonly endpoint: UpstreamEndpoint;
  readonly reachability: Reachability | undefined;
  /** Requests in flight. */
  active = 0;
  readonly #options: Http2ConnectorOptions;
  readonly #maxConnections: number;
  /** The connections that accept new streams. */
  #usable: Http2UpstreamConnection[] = [];
  /** Connections that were open when another one ended, and may have been lost with it. */
  #doubtful: readonly Http2UpstreamConnection[] = [];
  /** The limits that the endpoint announced last. */
  #maxStreams: number | undefined;
  #maxHeadBytes = Infinity;
  readonly #all = new Set<Http2UpstreamConnection>();
  #retired = false;

  constructor(options: Http2ConnectorOptions) {
    this.endpoint = options.endpoint;
    this.reachability = options.reachability;
    this.#options = options;
    this.#maxConnections = options.maxConnections ?? MAX_CONNECTIONS;
  }

  open(request: OutboundRequest, handler: UpstreamHandler): Http2UpstreamStream {
    this.active++;
    const { head, chunk } = request;
    const hasBody = !chunk.last || chunk.length > 0 || head.upgrade !== '';
    return this.#choose(head, hasBody, request).open(request, handler);
  }

  retire(): void {
    this.#retired = true;
    for (const connection of [...this.#usable]) connection.finish();
  }

  close(): void {
    this.#retired = true;
    for (const connection of [...this.#all]) connection.destroy();
  }

  /**
   * Returns the best connection, or a new one if all are busy. A request for a fresh connection gets one that was opened
   * since one last ended.
   */
  #choose(head: RequestHead, hasBody: boolean, request?: OutboundRequest): Http2UpstreamConnection {
    // The limit is advisory (RFC 9113 §6.5.2), but Netty enforces it by closing, which must not end other requests.
    const isLarge = head.bytes > this.#maxHeadBytes;
    const isFresh = request?.reuse === FRESH;
    let best: Http2UpstreamConnection | undefined;
    for (const connection of this.#usable) {
      if (connection.isForLargeHeads !== isLarge || (isFresh && this.#doubtful.includes(connection)))
        continue;
      if (best === undefined || isBetter(connection, best, hasBody)) best = connection;
    }
    if (best !== undefined && !this.#wantsAnother(best, hasBody)) return best;
    const connection = this.#connect(request);
    connection.isForLargeHeads = isLarge;
    return connection;
  }

  #wantsAnother(best: Http2UpstreamConnection, hasBody: boolean): boolean {
    const usable = this.#usable;
    if (usable.length >= this.#maxConnections) return false;
    if (best.isForLargeHeads) {
      const count = usable.filter(({ isForLargeHeads }) => isForLargeHeads).length;
      return count < this.#maxConnections * LARGE_HEADS_SHARE;
    }
    return (
      !canServe(best, hasBody) || (best.load >= STREAMS_BEFORE_ANOTHER && usable.length < FEW_CONNECTIONS)
    );
  }

  #connect(request: ConnectLimits | undefined): Http2UpstreamConnection {
    const { transport: network, tls, wheel, limits } = this.#options;
    this.reachability?.beginConnecting();
    // No callback runs within the call, and the connection becomes the handler at once.
    const transport = network.connect(connectOptionsOf(this.#options, request), NO_HANDLER);
    const connection = new Http2UpstreamConnection(transport, this, {
      secure: tls !== undefined,
      wheel,
      limits: limits ?? LIMITS,
      maxStreams: this.#maxStreams,
    });
    this.#all.add(connection);
    this.#usable.push(connection);
    return connection;
  }

  #count(index: number, by = 1): void {
    const { counters } = this.#options;
    counters[index] = (counters[index] ?? 0) + by;
  }

  // ---- callbacks from connections and streams

  onConnected(connection: Http2UpstreamConnection): void {
    this.#count(counter.UPSTREAM_CONNECTIONS_TOTAL);
    this.#count(counter.UPSTREAM_CONNECTIONS_ACTIVE);
    this.reachability?.succeeded();
    this.reachability?.endConnecting();
    if (this.#retired) connection.finish();
  }

  onUnreachable(): void {
    this.reachability?.failed();
  }

  onUnusable(connection: Http2UpstreamConnection): void {
    this.#usable = this.#usable.filter((usable) => usable !== connection);
    this.#doubtful = [...this.#usable];
  }

  onSettings({ maxConcurrentStreams, maxHeaderListSize }: PeerSettings): void {
    this.#maxStreams = maxConcurrentStreams;
    this.#maxHeadBytes = maxHeaderListSize;
  }

  onClosed(connection: Http2UpstreamConnection, wasConnected: boolean): void {
    this.#all.delete(connection);
    if (wasConnected) this.#count(counter.UPSTREAM_CONNECTIONS_ACTIVE, -1);
    else {
      this.#count(counter.UPSTREAM_CONNECT_FAILURES);
      this.reachability?.endConnecting();
    }
  }

  restart(stream: Http2UpstreamStream, head: RequestHead): void {
    this.#choose(head, stream.hasBody).adopt(stream, head);
  }

  onStreamOver(): void {
    this.active--;
  }
}
