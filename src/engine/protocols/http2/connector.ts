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
} from '../../pipeline/exchange/backend/upstream.js';
import type { UpstreamEndpoint } from '../../../shared/ir/upstream.js';
import { NO_HANDLER } from '../../transport/transport-faults.js';
import type { ClientTlsOptions, Transport } from '../../transport/transport.js';
import type { Reachability } from '../../pipeline/exchange/attempts/reachability.js';
import type { WatchLimits } from './connection-watch.js';
import type { PeerSettings } from './settings.js';
import {
  Http2UpstreamConnection,
  type UpstreamConnectionOwner,
  type Waiting,
} from './upstream-connection.js';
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
  /**
   * The number of connections that are opened before clients share one. See
   * `BackendSettings.http2Connections`.
   */
  readonly http2Connections?: number | undefined;
  /** Each connection carries one request. */
  readonly isSingleUse?: boolean;
  readonly limits?: WatchLimits;
}

/**
 * By default, each client gets its own backend connection until this many are busy, and further clients share
 * them. A higher number would isolate more clients, but cost both sides CPU time, because each write would
 * carry fewer frames.
 */
const CONNECTIONS_BEFORE_SHARING = 8;
/**
 * After the backend has closed an optional connection (one opened only to isolate clients), it may be at its
 * connection limit. All clients then share the existing connections for this long.
 */
const SHARING_MS = 300_000;
/**
 * Like `SHARING_MS`, after an optional connection has timed out. It is shorter because the cause may be a
 * brief stall of the backend rather than a connection limit.
 */
const LATE_SHARING_MS = 10_000;
/** Up to this many connections are opened to spread load before the existing ones are full. */
const FEW_CONNECTIONS = 4;
/** Another connection is opened, up to `FEW_CONNECTIONS`, once each existing one has this many streams. */
const STREAMS_BEFORE_ANOTHER = 128;
/** The connection limit when all connections are full, as with long-lived streams. Beyond it, requests wait. */
const MAX_CONNECTIONS = 256;
/**
 * The fraction of the connection limit for requests whose headers exceed the backend's announced limit. Each
 * such request gets its own connection until that fraction is used, and then they share those connections.
 */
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
/**
 * Optional connections have a short idle timeout. A backend may limit its connections, and idle ones must not
 * lock out other workers or replicas.
 */
const OPTIONAL_LIMITS: WatchLimits = { ...LIMITS, idleMs: 5_000 };

/**
 * Whether the connection can take the request. A request with a body also needs room in the connection's
 * flow-control window. With some servers, such as Go's, one unread upload can fill that window.
 */
function canServe(connection: Http2UpstreamConnection, hasBody: boolean): boolean {
  return connection.hasRoom && (!hasBody || connection.sendWindow > 0);
}

function takesMore(connection: Http2UpstreamConnection, hasBody: boolean): boolean {
  return connection.load < STREAMS_BEFORE_ANOTHER && canServe(connection, hasBody);
}

function isFallback({ isTentative, isForLargeHeads }: Http2UpstreamConnection): boolean {
  return !isTentative && !isForLargeHeads;
}

function isBetter(one: Http2UpstreamConnection, other: Http2UpstreamConnection, hasBody: boolean): boolean {
  const serves = canServe(one, hasBody);
  return serves === canServe(other, hasBody) ? one.load < other.load : serves;
}

/**
 * The size of a head in bytes. It is computed for the gateway's own requests, because an authentication
 * subrequest carries a client's headers and can be large.
 */
function sizeOf(head: RequestHead): number {
  if (head.bytes > 0) return head.bytes;
  let bytes = head.authority.length + head.path.length;
  head.fields.forEach((name, value) => {
    bytes += name.length + value.length;
  });
  return bytes;
}

/** What a request needs of a connection. */
interface Demand {
  readonly client: object | undefined;
  readonly hasBody: boolean;
  /** Skip connections that were already open when another one ended, because they may be dead too. */
  readonly isFresh: boolean;
}

/**
 * Sends requests to one endpoint over a few multiplexed HTTP/2 connections. Servers close a whole connection
 * when one client misbehaves, each by its own rules. To isolate clients, a backend connection therefore
 * serves one client connection at a time, until `http2Connections` of them are busy.
 */
export class Http2Connector implements EndpointConnector, UpstreamConnectionOwner {
  readonly endpoint: UpstreamEndpoint;
  readonly reachability: Reachability | undefined;
  /** Requests in flight. */
  active = 0;
  readonly #options: Http2ConnectorOptions;
  readonly #maxConnections: number;
  readonly #sharesFrom: number;
  /** The connections that accept new streams, oldest first. */
  #usable: Http2UpstreamConnection[] = [];
  /** The first `#doubtful` connections in `#usable` were open when another one ended, and may be dead too. */
  #doubtful = 0;
  /** The limits that the endpoint announced last. */
  maxStreams: number | undefined;
  #maxHeadBytes = Infinity;
  readonly #all = new Set<Http2UpstreamConnection>();
  #retired = false;
  #sharesUntil = -Infinity;

  constructor(options: Http2ConnectorOptions) {
    this.endpoint = options.endpoint;
    this.reachability = options.reachability;
    this.#options = options;
    this.#sharesFrom = options.http2Connections ?? CONNECTIONS_BEFORE_SHARING;
    this.#maxConnections = options.maxConnections ?? Math.max(MAX_CONNECTIONS, this.#sharesFrom);
  }

  open(request: OutboundRequest, handler: UpstreamHandler): Http2UpstreamStream {
    this.active++;
    const { head, chunk, isExclusive = false } = request;
    const hasBody = !chunk.last || chunk.length > 0 || head.upgrade !== '';
    const demand = { client: request.sender?.context, hasBody, isFresh: request.reuse === FRESH };
    const connection = isExclusive ? this.#connect(request) : this.#choose(head, demand, request);
    const stream = connection.open(request, handler);
    this.#finishIfUnshared(connection, stream);
    return stream;
  }

  retire(): void {
    this.#retired = true;
    for (const connection of [...this.#usable]) connection.finish();
  }

  close(): void {
    this.#retired = true;
    for (const connection of [...this.#all]) connection.destroy();
  }

  #finishIfUnshared(connection: Http2UpstreamConnection, stream: Http2UpstreamStream): void {
    const { isSingleUse = false } = this.#options;
    // `finishPassively` sends a TCP RST if the backend does not close first. That could discard tunnel data
    // that the backend has not read yet, so a tunnel's connection is closed with FIN instead.
    if (isSingleUse && !stream.isUpgrade) connection.finishPassively();
    else if (isSingleUse || stream.isExclusive) connection.finish();
  }

  #choose(head: RequestHead, demand: Demand, limits?: ConnectLimits): Http2UpstreamConnection {
    // Isolate requests that exceed SETTINGS_MAX_HEADER_LIST_SIZE. The limit is advisory (RFC 9113 §6.5.2),
    // but Netty enforces it by closing the connection, which would fail other requests.
    const isLarge = sizeOf(head) > this.#maxHeadBytes;
    const connection = this.#select(demand, isLarge, limits);
    connection.isForLargeHeads = isLarge;
    return connection;
  }

  /** Returns the connection that already serves this client, a new one, or the least loaded one. */
  #select(
    { client, hasBody, isFresh }: Demand,
    isLarge: boolean,
    limits?: ConnectLimits,
  ): Http2UpstreamConnection {
    let best: Http2UpstreamConnection | undefined;
    let isReplacement = false;
    for (const connection of isFresh ? this.#usable.slice(this.#doubtful) : this.#usable) {
      if (connection.isForLargeHeads !== isLarge) continue;
      if (!isLarge && connection.servedClient === client && takesMore(connection, hasBody)) return connection;
      if (this.#replaces(connection, client)) isReplacement = true;
      else if (best === undefined || isBetter(connection, best, hasBody)) best = connection;
    }
    if (!best || this.#needsAnother(best, hasBody)) return this.#connect(limits, isReplacement);
    return this.#mayShare(best) ? best : this.#connect(limits, true);
  }

  /**
   * Whether to open a new connection instead of using this idle one, on which another client has cancelled
   * many requests. The backend may close such a connection at the next request (see `hasManyCancellations`).
   * Returns false while all clients must share connections. Also closes the old connection, unless it is the
   * only one left to use if the backend refuses the new one.
   */
  #replaces(connection: Http2UpstreamConnection, client: object | undefined): boolean {
    if (connection.load > 0 || connection.servedClient === client || !connection.hasManyCancellations)
      return false;
    if (this.#sharesFrom === 1 || this.#options.wheel.now() < this.#sharesUntil) return false;
    if (this.#usable.some((other) => other !== connection && isFallback(other))) connection.finish();
    return true;
  }

  #needsAnother(best: Http2UpstreamConnection, hasBody: boolean): boolean {
    const usable = this.#usable;
    if (usable.length >= this.#maxConnections) return false;
    if (best.isForLargeHeads) {
      const count = usable.filter(({ isForLargeHeads }) => isForLargeHeads).length;
      return count < this.#maxConnections * LARGE_HEADS_SHARE;
    }
    if (!canServe(best, hasBody)) return true;
    return best.load >= STREAMS_BEFORE_ANOTHER && usable.length < FEW_CONNECTIONS;
  }

  /**
   * Whether the request may use `best` instead of getting its own connection. Idle connections that are
   * unusable after many resets are not counted, or one client could force all others to share.
   */
  #mayShare(best: Http2UpstreamConnection): boolean {
    if (best.isForLargeHeads || best.load === 0) return true;
    let count = 0;
    for (const connection of this.#usable)
      if (!connection.isForLargeHeads && (connection.load > 0 || connection.hasRoom)) count++;
    if (count >= this.#sharesFrom || this.#usable.length >= this.#maxConnections) return true;
    return this.#options.wheel.now() < this.#sharesUntil;
  }

  #connect(request: ConnectLimits | undefined, isOptional = false): Http2UpstreamConnection {
    const { transport: network, tls, wheel, limits } = this.#options;
    if (!isOptional) this.reachability?.beginConnecting();
    // `NO_HANDLER` is safe: `connect` makes no synchronous callback, and the constructor below installs the
    // real handler.
    const transport = network.connect(connectOptionsOf(this.#options, request), NO_HANDLER);
    const connection = new Http2UpstreamConnection(transport, this, {
      secure: tls !== undefined,
      wheel,
      limits: limits ?? (isOptional ? OPTIONAL_LIMITS : LIMITS),
      isOptional,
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
    if (!connection.isOptional) this.reachability?.endConnecting();
    if (this.#retired) connection.finish();
  }

  onUnreachable(): void {
    this.reachability?.failed();
    // The endpoint is down, so an earlier refusal was no sign of a connection limit. Stop forced sharing.
    this.#sharesUntil = -Infinity;
  }

  /**
   * The backend did not accept an optional connection, and may have a connection limit. Closes the optional
   * connections so that other workers can connect, and moves the waiting requests to a shared one.
   */
  onDeclined(requests: readonly Waiting[], isLate: boolean): void {
    this.#sharesUntil = Math.max(
      this.#sharesUntil,
      this.#options.wheel.now() + (isLate ? LATE_SHARING_MS : SHARING_MS),
    );
    const kept = this.#usable.find(isFallback);
    for (const connection of this.#usable)
      if (connection.isOptional && connection !== kept) connection.finish();
    for (const { stream, head } of requests) {
      const { gone, client, hasBody } = stream;
      if (!gone) this.#choose(head, { client, hasBody, isFresh: false }).adopt(stream, head);
    }
  }

  /**
   * Closes the idle connections after one was lost. They may be dead too, and each could fail a request that
   * cannot be retried.
   */
  onLost(): void {
    for (const connection of this.#usable) if (connection.load === 0) connection.finish();
  }

  onUnusable(connection: Http2UpstreamConnection): void {
    this.#usable = this.#usable.filter((usable) => usable !== connection);
    this.#doubtful = this.#usable.length;
  }

  onSettings({ maxConcurrentStreams, maxHeaderListSize }: PeerSettings): void {
    this.maxStreams = Math.max(maxConcurrentStreams, 1);
    this.#maxHeadBytes = maxHeaderListSize;
  }

  onClosed(connection: Http2UpstreamConnection, wasConnected: boolean): void {
    this.#all.delete(connection);
    if (wasConnected) this.#count(counter.UPSTREAM_CONNECTIONS_ACTIVE, -1);
    else {
      this.#count(counter.UPSTREAM_CONNECT_FAILURES);
      if (!connection.isOptional) this.reachability?.endConnecting();
    }
  }

  /**
   * Resends an unprocessed stream on a fresh connection, because a server that stops or reloads sends GOAWAY
   * on all its existing ones.
   */
  restart(stream: Http2UpstreamStream, head: RequestHead): void {
    const { client, hasBody, isExclusive } = stream;
    const connection = isExclusive
      ? this.#connect(undefined)
      : this.#choose(head, { client, hasBody, isFresh: true });
    stream.replayOn(connection);
    connection.adopt(stream, head);
    this.#finishIfUnshared(connection, stream);
  }

  onStreamOver(): void {
    this.active--;
  }
}
