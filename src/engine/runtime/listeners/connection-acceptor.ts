import { isDeepStrictEqual } from 'node:util';

import type { CauseId } from '../../../shared/causes/causes.js';
import { reportCause } from '../../../shared/causes/report-cause.js';
import { canonicalAddress, withoutMapping } from '../../../shared/formats/network/canonical-address.js';
import type { Listener, Server } from '../../../shared/ir/listener.js';
import type { TrustedProxies } from '../../pipeline/exchange/client-address/trusted-proxies.js';
import { ConnectionContext } from '../../pipeline/exchange/downstream/connection-context.js';
import type { DownstreamContext } from '../../pipeline/exchange/downstream/downstream.js';
import { handshakeOf } from '../../pipeline/exchange/downstream/handshake.js';
import { Timer, type TimerWheel } from '../../base/time/timer-wheel.js';
import type { ProxyHeader } from '../../protocols/proxy-protocol/parse-proxy-header.js';
import { ProxyHeaderReader } from '../../protocols/proxy-protocol/proxy-header-reader.js';
import type { StreamRefusal } from '../../protocols/l4/address-check.js';
import type { Arrival } from '../../protocols/l4/relay.js';
import type { StreamDestination } from '../../protocols/l4/stream-destination.js';
import type { HostTable } from '../../pipeline/routing/host-table.js';
import { revocationRefusal } from '../../transport/client-verification.js';
import { CLIENT_HELLO_LIMIT, readClientHello } from '../../transport/tls/client-hello.js';
import type { CertificateChoice } from '../../transport/tls/certificate-choice.js';
import type { HandshakeGate } from '../../transport/tls/handshake-gate.js';
import type {
  Connection,
  ConnectionHandler,
  ServerTlsOptions,
  TransportError,
} from '../../transport/transport.js';
import { type Evictable, OPENING_GRACE_MS } from '../../base/time/idle-connections.js';

/** A server of a TLS socket with its handshake settings. `tls` is undefined if it cannot complete a handshake. */
export interface TlsServer {
  readonly server: Server;
  readonly tls: Pick<CertificateChoice<ServerTlsOptions>, 'find'> | undefined;
  /** Set if the server relays bytes: unchanged without `server.tls`, and otherwise decrypted. */
  readonly stream: StreamDestination | undefined;
}

/** The state used to accept the connections of one socket. The next revision replaces it as a whole. */
export interface ListenerRuntime {
  readonly listener: Listener;
  readonly trusted: TrustedProxies;
  /** By SNI; empty on sockets without TLS. */
  readonly tlsServers: HostTable<TlsServer>;
  /**
   * The server for clients that send no SNI, such as those of `https://127.0.0.1`, because a response is more
   * informative than an aborted handshake. Only requests for this server's own hosts are served.
   */
  readonly tlsWithoutName: TlsServer | undefined;
  /** Why servers are not served although the socket is, by the names in `Server.listeners`. */
  readonly refusals: ReadonlyMap<string, string>;
  /** The destination for the connections or sessions of a `tcp` or `udp` socket, or undefined if there is none. */
  readonly stream: StreamDestination | undefined;
}

/** The servers that receive connections once their protocol is known. */
export interface ProtocolServers {
  http1(connection: Connection, context: DownstreamContext, received: Buffer): void;
  http2(connection: Connection, context: DownstreamContext, received: Buffer): void;
}

/** Receives the connections that are relayed without inspection. */
export interface RelayServer {
  relay(
    connection: Connection,
    listener: Pick<Listener, 'key' | 'settings'>,
    destination: StreamDestination | undefined,
    arrival: Arrival,
  ): void;
  recordRefusal(
    listener: string,
    destination: StreamDestination,
    arrival: Omit<Arrival, 'received'>,
    refusal: StreamRefusal,
  ): void;
}

/** Counts of connections, by listener key. */
export interface ConnectionCounts {
  /** A connection was accepted. Its final owner reports when it closes. */
  opened(listener: string): void;
  closed(listener: string): void;
  /** A connection that was reported as closed continues with another protocol. */
  passedOn(listener: string): void;
  refused(listener: string): void;
  handshakeFailed(listener: string): void;
  /** Connections that are open in all workers. */
  active(listener: string): number;
}

export interface AcceptorServices {
  readonly runtime: (listener: string) => ListenerRuntime | undefined;
  readonly servers: ProtocolServers;
  readonly streams: RelayServer;
  readonly counts: ConnectionCounts;
  readonly handshakes: HandshakeGate;
  readonly wheel: TimerWheel;
  /** Whether the listener accepts QUIC connections. */
  readonly offersHttp3?: (listener: string) => boolean;
}

/** The least time for a handshake after its ClientHello. `read_header_timeout` lengthens it. */
const HANDSHAKE_MS = 10_000;
/** A user may have to choose a certificate or enter a PIN. */
const CLIENT_CERTIFICATE_HANDSHAKE_MS = 60_000;
const NOTHING = Buffer.alloc(0);
const PLAIN = {};

/**
 * Prepares accepted connections for the protocol that serves them.
 *
 * It takes the connections of a socket and passes them, with their context, to a protocol server. TLS
 * terminates here, with the server that the SNI name selects, unless that server uses passthrough. A
 * connection that matches no server is closed silently (GEP-2643).
 */
export class ConnectionAcceptor {
  readonly #services: AcceptorServices;
  readonly #readBuffer = Buffer.allocUnsafeSlow(CLIENT_HELLO_LIMIT);

  constructor(services: AcceptorServices) {
    this.#services = services;
  }

  accept(listener: string, connection: Connection): void {
    const runtime = this.#services.runtime(listener);
    if (!runtime) reportCause('listener-removed', { listener, remoteAddress: connection.remoteAddress });
    if (!runtime || !this.#admit(runtime, connection)) {
      connection.destroy();
      return;
    }
    if (!runtime.listener.settings.proxyProtocol) {
      this.#greet(connection, runtime, connection, NOTHING);
      return;
    }
    const refused = (problem: string, cause?: CauseId): void => {
      const detail = cause === 'proxy-header-invalid' ? problem : '';
      if (cause)
        reportRefusal(
          this.#services,
          { runtime, peer: connection, stream: runtime.stream },
          { cause, detail },
        );
      this.#services.counts.closed(runtime.listener.key);
      this.#services.counts.refused(runtime.listener.key);
    };
    ProxyHeaderReader.read(connection, {
      wheel: this.#services.wheel,
      timeoutMs: runtime.listener.settings.readHeaderTimeoutMs,
      done: (header, rest) => {
        // A load balancer may send the header long after it has connected.
        const current = this.#services.runtime(listener) ?? runtime;
        const chosen = runtime.listener.protocol === 'tcp' && current.stream ? current : runtime;
        this.#greet(connection, chosen, peerFrom(header, connection, runtime), rest);
      },
      refused,
    });
  }

  /**
   * A connection is counted from its first moment, before the limit is checked. Connections that two workers
   * accept at once, or that are still in their handshake, therefore never exceed the limit together.
   */
  #admit(runtime: ListenerRuntime, peer: Peer): boolean {
    const { key, settings } = runtime.listener;
    const { counts } = this.#services;
    counts.opened(key);
    if (settings.connectionsLimit === 0 || counts.active(key) <= settings.connectionsLimit) return true;
    counts.closed(key);
    counts.refused(key);
    reportRefusal(this.#services, { runtime, peer, stream: runtime.stream }, { cause: 'connections-limit' });
    return false;
  }

  #greet(connection: Connection, runtime: ListenerRuntime, peer: Peer, received: Buffer): void {
    const { protocol } = runtime.listener;
    if (protocol === 'http') {
      this.#services.servers.http1(connection, contextOf(runtime, connection, peer, PLAIN), received);
      return;
    }
    if (protocol !== 'tls') {
      this.#services.streams.relay(connection, runtime.listener, runtime.stream, {
        ends: endsOf(runtime, peer),
        received,
      });
      return;
    }
    const greeting = new TlsGreeting(connection, { runtime, peer }, this.#services);
    connection.handler = greeting;
    connection.readInto(this.#readBuffer);
    greeting.start(received);
  }
}

/** The peer's address, from the connection itself or from a PROXY header. */
type Peer = Pick<Connection, 'remoteAddress' | 'remotePort' | 'localAddress' | 'localPort'>;

interface RefusedConnection {
  readonly runtime: ListenerRuntime;
  readonly peer: Peer;
  /** Set if the connection is known to be one for a relay. */
  readonly stream: StreamDestination | undefined;
  readonly serverName?: string;
}

/** A connection for a relay gets a record, like those that are relayed. Of any other, only the cause is reported. */
function reportRefusal(
  { streams }: AcceptorServices,
  { runtime, peer, stream, ...tls }: RefusedConnection,
  refusal: StreamRefusal,
): void {
  const listener = runtime.listener.key;
  if (stream) streams.recordRefusal(listener, stream, { ends: endsOf(runtime, peer), ...tls }, refusal);
  else reportCause(refusal.cause, { listener, remoteAddress: peer.remoteAddress }, refusal.detail);
}

/** As in nginx, a sender that is not trusted is served under its own address. */
function peerFrom(
  { source, destination }: ProxyHeader,
  connection: Connection,
  runtime: ListenerRuntime,
): Peer {
  if (!source) return connection;
  if (!mayNameSource(runtime, connection)) {
    reportCause('proxy-header-untrusted', {
      listener: runtime.listener.key,
      remoteAddress: connection.remoteAddress,
    });
    return connection;
  }
  return {
    remoteAddress: canonicalAddress(source.address) ?? connection.remoteAddress,
    remotePort: source.port,
    localAddress: (destination && canonicalAddress(destination.address)) ?? connection.localAddress,
    localPort: destination?.port ?? connection.localPort,
  };
}

function endsOf({ listener }: ListenerRuntime, peer: Peer): Arrival['ends'] {
  return {
    source: { address: withoutMapping(peer.remoteAddress), port: peer.remotePort },
    destination: { address: withoutMapping(peer.localAddress), port: listener.publicPort ?? peer.localPort },
  };
}

function mayNameSource({ listener: { settings }, trusted }: ListenerRuntime, sender: Peer): boolean {
  return settings.trustedProxies.length === 0 || trusted.has(sender.remoteAddress);
}

/** The sender of the bytes must be trusted, whatever address it names. A TCP load balancer passes on the headers of its source. */
function trustsHeaders({ listener, trusted }: ListenerRuntime, sender: Peer, source: Peer): boolean {
  const { proxyProtocol, proxyProtocolHeaders } = listener.settings;
  if (!trusted.has(sender.remoteAddress)) return false;
  if (!proxyProtocol || proxyProtocolHeaders === 'peer') return true;
  return proxyProtocolHeaders === 'source' && source !== sender && trusted.has(source.remoteAddress);
}

function contextOf(
  runtime: ListenerRuntime,
  connection: Connection,
  peer: Peer,
  {
    server,
    handshake,
    offersHttp3,
  }: { readonly server?: Server | undefined } & Pick<DownstreamContext, 'handshake' | 'offersHttp3'>,
): ConnectionContext {
  const { listener } = runtime;
  return new ConnectionContext({
    listener: listener.key,
    settings: listener.settings,
    secure: server !== undefined,
    isTlsOffloaded: !server && peer !== connection && peer.localPort === 443,
    handshake,
    sniServer: server?.hostname,
    remoteAddress: peer.remoteAddress,
    remotePort: peer.remotePort,
    localAddress: peer.localAddress,
    publicPort: listener.publicPort ?? peer.localPort,
    trusted: trustsHeaders(runtime, connection, peer),
    connection,
    offersHttp3,
  });
}

/** The server that a ClientHello with this name gets; `''` if it has none. */
export function tlsServerFor(
  { tlsServers, tlsWithoutName }: ListenerRuntime,
  name: string,
): TlsServer | undefined {
  return tlsServers.find(name) ?? (name === '' ? tlsWithoutName : undefined);
}

/** A connection may outlive the revision that offered HTTP/3, so the current one is consulted for each response. */
function http3OfferOf(
  { runtime, offersHttp3 }: AcceptorServices,
  listener: string,
  { hostname }: Server,
): () => boolean {
  return () =>
    runtime(listener)?.tlsServers.find(hostname)?.server.tls?.http3 === true &&
    offersHttp3?.(listener) === true;
}

/** A TLS connection until its handshake has ended. */
class TlsGreeting extends Timer implements ConnectionHandler, Evictable {
  readonly evictableAfterMs = OPENING_GRACE_MS;
  readonly #connection: Connection;
  readonly #runtime: ListenerRuntime;
  readonly #peer: Peer;
  readonly #services: AcceptorServices;
  #received: Buffer = NOTHING;
  #chosen: TlsServer | undefined;
  #serverName = '';
  #over = false;

  constructor(
    connection: Connection,
    { runtime, peer }: { readonly runtime: ListenerRuntime; readonly peer: Peer },
    services: AcceptorServices,
  ) {
    super();
    this.#connection = connection;
    this.#runtime = runtime;
    this.#peer = peer;
    this.#services = services;
  }

  start(received: Buffer): void {
    this.#services.wheel.arm(this, this.#runtime.listener.settings.readHeaderTimeoutMs);
    this.#connection.resume();
    if (received.length > 0) this.onRead(received, received.length);
  }

  onRead(buffer: Buffer, length: number): void {
    if (this.#chosen) return;
    const part = buffer.subarray(0, length);
    const bytes = this.#received.length === 0 ? part : Buffer.concat([this.#received, part]);
    const hello = readClientHello(bytes, bytes.length);
    if (hello.state === 'more' && bytes.length < CLIENT_HELLO_LIMIT) {
      // The landing buffer is shared by all connections.
      this.#received = bytes === part ? Buffer.from(part) : bytes;
      return;
    }
    if (hello.state === 'complete') this.#choose(hello.serverName, bytes);
    else this.#fail('tls-invalid-hello');
  }

  #choose(serverName: string, received: Buffer): void {
    this.#serverName = serverName;
    const server = tlsServerFor(this.#runtime, serverName);
    if (server?.tls) this.#secure(server, server.tls.find(serverName), received);
    // A server that should terminate TLS but cannot must not pass it through.
    else if (server?.stream && !server.server.tls) this.#passThrough(server.stream, Buffer.from(received));
    else this.#fail('tls-no-listener', serverName);
  }

  onSecure(): void {
    const { servers } = this.#services;
    if (this.#refusesRevoked()) return;
    this.#end();
    if (this.#chosen?.stream) {
      this.#relay(this.#chosen.stream, NOTHING);
      return;
    }
    const server = this.#chosen?.server;
    const offersHttp3 =
      server?.tls?.http3 && http3OfferOf(this.#services, this.#runtime.listener.key, server);
    const handshake = server && handshakeOf(this.#serverName, server);
    const context = contextOf(this.#runtime, this.#connection, this.#peer, {
      server,
      handshake,
      offersHttp3,
    });
    if (this.#connection.alpn === 'h2') servers.http2(this.#connection, context, NOTHING);
    else servers.http1(this.#connection, context, NOTHING);
  }

  onClose(error: TransportError | undefined): void {
    if (this.#over) return;
    // System errors have no underscore, and mean that the client has left.
    if (error?.code.includes('_')) this.#report('tls-handshake-failed', error.code);
    this.#end();
    this.#services.counts.closed(this.#runtime.listener.key);
    this.#services.counts.handshakeFailed(this.#runtime.listener.key);
  }

  onEnd(): void {
    this.#connection.destroy();
  }

  onDrain(): void {
    // Nothing is written here.
  }

  onConnect(): void {
    // Accepted connections are already connected.
  }

  evict(): void {
    this.#connection.destroy();
  }

  override expire(): void {
    this.#fail('tls-handshake-timeout');
  }

  /** The current CRLs apply, because a client can prolong its handshake until after its certificate is revoked. */
  #refusesRevoked(): boolean {
    if (!this.#chosen?.server.tls?.clientValidation) return false;
    const runtime = this.#services.runtime(this.#runtime.listener.key) ?? this.#runtime;
    const validation = tlsServerFor(runtime, this.#serverName)?.server.tls?.clientValidation;
    const refusal = revocationRefusal(this.#connection, validation);
    if (refusal !== undefined) this.#fail('tls-handshake-failed', refusal);
    return refusal !== undefined;
  }

  #passThrough(destination: StreamDestination, received: Buffer): void {
    this.#end();
    this.#relay(destination, received);
  }

  #relay(destination: StreamDestination, received: Buffer): void {
    const ends = endsOf(this.#runtime, this.#peer);
    const current = this.#currentStream() ?? destination;
    const arrival = { ends, received, serverName: this.#serverName };
    this.#services.streams.relay(this.#connection, this.#runtime.listener, current, arrival);
  }

  /** An edit during the handshake may have replaced the backends and controls. They apply if the handshake is still valid. */
  #currentStream(): StreamDestination | undefined {
    const runtime = this.#services.runtime(this.#runtime.listener.key);
    if (!runtime || runtime === this.#runtime) return undefined;
    const now = tlsServerFor(runtime, this.#serverName);
    return isDeepStrictEqual(now?.server.tls, this.#chosen?.server.tls) ? now?.stream : undefined;
  }

  #secure(server: TlsServer, tls: ServerTlsOptions, received: Buffer): void {
    this.#chosen = server;
    this.#received = NOTHING;
    const leastMs = tls.clientCertificate === 'none' ? HANDSHAKE_MS : CLIENT_CERTIFICATE_HANDSHAKE_MS;
    this.#services.wheel.arm(this, Math.max(leastMs, this.#runtime.listener.settings.readHeaderTimeoutMs));
    // The gate pauses a connection whose handshake has to wait, and resumes it later.
    this.#services.handshakes.secure(this.#connection, tls, received);
  }

  #fail(cause: CauseId, detail?: string): void {
    this.#report(cause, detail);
    this.#connection.destroy();
  }

  #report(cause: CauseId, detail = ''): void {
    reportRefusal(
      this.#services,
      {
        runtime: this.#runtime,
        peer: this.#peer,
        stream: this.#chosen?.stream,
        serverName: this.#serverName,
      },
      { cause, detail },
    );
  }

  #end(): void {
    this.#over = true;
    this.#services.wheel.remove(this);
  }
}
