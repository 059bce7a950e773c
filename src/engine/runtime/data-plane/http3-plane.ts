import type { Listener, Server } from '../../../shared/ir/listener.js';
import type { ListenerOutcome } from '../../../shared/ir/proxy-engine.js';
import type { Logger } from '../../../shared/telemetry/logger.js';
import { messageOf } from '../../../shared/util/errors.js';
import type { MessageBus } from '../../base/threads/message-bus.js';
import { ConnectionContext } from '../../pipeline/exchange/downstream/connection-context.js';
import { handshakeOf } from '../../pipeline/exchange/downstream/handshake.js';
import type { ExchangeRunner } from '../../pipeline/exchange/exchange-runner.js';
import { Http3Connection } from '../../protocols/http3/http3-connection.js';
import type { QuicTls } from '../../protocols/quic/handshakes.js';
import type { OpenSslConnection } from '../../protocols/quic/openssl-connection.js';
import { QuicEndpoint, type QuicService } from '../../protocols/quic/quic-endpoint.js';
import type { QuicHandler } from '../../protocols/quic/quic.js';
import type { DatagramPeer } from '../../transport/datagrams/datagram-socket.js';
import {
  type ConnectionCounts,
  type ListenerRuntime,
  tlsServerFor,
} from '../listeners/connection-acceptor.js';
import { followListener } from '../listeners/follow-listener.js';
import { type ListenerManager, openEverywhere } from '../listeners/listener-manager.js';
import type { Transport } from '../../transport/transport.js';
import { handOver } from './handover.js';
import { Http3Strays } from './http3-strays.js';

const EVERYWHERE: ReadonlySet<string> = new Set(['::', '0.0.0.0']);

interface Http3PlaneInit extends Http3Services {
  readonly transport: Transport;
  readonly reusePort: boolean;
  readonly bus: MessageBus;
  /** Tells the operator why a listener has no HTTP/3. */
  readonly report: (listener: string, problem: string) => void;
}

interface Open {
  readonly listener: Listener;
  readonly service: Http3Listener;
  readonly endpoint: QuicEndpoint<Http3Server>;
}

/** The UDP sockets beside the HTTPS listeners that offer HTTP/3. One that cannot be opened never affects its listener. */
export class Http3Plane {
  readonly #init: Http3PlaneInit;
  readonly #open = new Map<string, Open>();
  readonly #advertised = new Set<string>();
  readonly #strays: Http3Strays;

  constructor(init: Http3PlaneInit) {
    this.#init = init;
    this.#strays = new Http3Strays(init.bus, ({ listener, datagram, from }) => {
      this.#open.get(listener)?.endpoint.onPassedDatagram(Buffer.from(datagram), from);
    });
  }

  /** The number of open connections. */
  get size(): number {
    return [...this.#open.values()].reduce((sum, { endpoint }) => sum + endpoint.size, 0);
  }

  /** Whether the listener accepts QUIC connections. */
  isOffered(listener: string): boolean {
    return this.#advertised.has(listener);
  }

  /**
   * Updates `sockets` and the UDP sockets with them. UDP is closed before they open, and opened only where TCP is
   * served.
   */
  async update(
    listeners: Iterable<Listener>,
    sockets: ListenerManager,
  ): Promise<(readonly [string, ListenerOutcome])[]> {
    const all = [...listeners];
    const udp = all.filter(({ transport }) => transport === 'udp');
    const isTaken = (listener: Listener): boolean => udp.some((other) => overlap(listener, other));
    const wanted = new Map(
      all.filter((each) => offersHttp3(each) && !isTaken(each)).map((each) => [each.key, each]),
    );
    for (const [key, open] of this.#open) {
      // Two sockets on one port would share its datagrams.
      const isReplaced =
        !wanted.has(key) && [...wanted.values()].some((other) => overlap(open.listener, other));
      if (isReplaced || isTaken(open.listener)) open.endpoint.close();
      open.endpoint.drain((selected) => open.service.isOutdated(selected));
      if (!wanted.has(key)) this.#retire(open);
      if (open.endpoint.isClosed) this.#open.delete(key);
    }
    const outcomes = await sockets.update(all);
    for (const [index, [key, { state }]] of outcomes.entries()) {
      const listener = wanted.get(key);
      const http3Problem = listener && state === 'serving' ? await this.#ensure(listener) : undefined;
      if (http3Problem !== undefined) outcomes[index] = [key, { state: 'serving', http3Problem }];
    }
    return outcomes;
  }

  handOver(delayMs: number): void {
    const drains = [...this.#open.values()].flatMap(({ endpoint }) => endpoint.deferredDrains());
    handOver(drains, delayMs, (drain) => {
      drain();
    });
  }

  /** Sends GOAWAY everywhere. Each socket stays open for its last connections. */
  drain(): void {
    for (const open of this.#open.values()) this.#retire(open);
  }

  close(): void {
    for (const { endpoint } of this.#open.values()) endpoint.close();
    this.#open.clear();
    this.#advertised.clear();
  }

  #retire({ listener, endpoint }: Open): void {
    this.#advertised.delete(listener.key);
    endpoint.isAccepting = false;
    endpoint.drain();
    if (endpoint.size === 0) endpoint.close();
  }

  /** Returns the problem if the UDP socket cannot be opened. */
  async #ensure(listener: Listener): Promise<string | undefined> {
    const { key } = listener;
    try {
      const known = this.#open.get(key);
      const open =
        known && !known.endpoint.isClosed ? known : await openEverywhere(listener, (at) => this.#bind(at));
      open.endpoint.isAccepting = true;
      this.#open.set(key, open);
      this.#advertised.add(key);
      return undefined;
    } catch (error) {
      this.#init.report(key, messageOf(error));
      return messageOf(error);
    }
  }

  async #bind(listener: Listener): Promise<Open> {
    const service = new Http3Listener(
      listener.key,
      this.#init,
      this.#init.reusePort ? this.#strays : undefined,
    );
    const endpoint = new QuicEndpoint(this.#init.transport, service);
    await endpoint.bind(listener, this.#init.reusePort);
    return { listener, service, endpoint };
  }
}

/** UDP has no PROXY header, so the address of every client would be that of the load balancer. */
function offersHttp3({ servers, settings }: Listener): boolean {
  return !settings.proxyProtocol && servers.some(({ tls }) => tls?.http3);
}

function overlap(a: Listener, b: Listener): boolean {
  return (
    a.port === b.port && (a.address === b.address || EVERYWHERE.has(a.address) || EVERYWHERE.has(b.address))
  );
}

interface Http3Services {
  readonly runner: ExchangeRunner;
  readonly runtime: (listener: string) => ListenerRuntime | undefined;
  readonly counts: ConnectionCounts;
  readonly logger: Logger;
}

interface Http3Server extends QuicTls {
  readonly name: string;
  readonly server: Server;
  readonly runtime: ListenerRuntime;
  /** Set once the handshake has succeeded. */
  client?: ConnectionContext;
}

/** Serves the QUIC connections of one listener with the servers of the current revision, and counts them with its TCP ones. */
class Http3Listener implements QuicService<Http3Server> {
  readonly alpn = ['h3'];
  readonly listener: Listener['key'];
  readonly #services: Http3Services;
  readonly #strays: Http3Strays | undefined;

  /** @param strays undefined if there is no other worker. */
  constructor(key: Listener['key'], services: Http3Services, strays: Http3Strays | undefined) {
    this.listener = key;
    this.#services = services;
    this.#strays = strays;
  }

  get readHeaderTimeoutMs(): number {
    return this.#services.runtime(this.listener)?.listener.settings.readHeaderTimeoutMs ?? 0;
  }

  admits(): boolean {
    const limit = this.#services.runtime(this.listener)?.listener.settings.connectionsLimit;
    return limit !== undefined && (limit === 0 || this.#services.counts.active(this.listener) < limit);
  }

  select(name: string): Http3Server | undefined {
    const runtime = this.#services.runtime(this.listener);
    const found = runtime && tlsServerFor(runtime, name);
    if (!runtime || !found?.tls || !found.server.tls?.http3) return undefined;
    const { server } = found;
    const { clientValidation } = found.server.tls;
    const ciphers = found.server.tls.parameters?.ciphers?.split(':') ?? [];
    const cipherSuites = ciphers.filter((cipher) => cipher.startsWith('TLS_')).join(':');
    return { ...found.tls.find(name), cipherSuites, clientValidation, name, server, runtime };
  }

  serve(connection: OpenSslConnection, peer: DatagramPeer, selected: Http3Server): QuicHandler {
    const { name, server, runtime } = selected;
    const { listener, trusted } = runtime;
    const context = new ConnectionContext({
      listener: listener.key,
      settings: listener.settings,
      secure: true,
      handshake: handshakeOf(name, server),
      sniServer: server.hostname,
      remoteAddress: peer.address,
      remotePort: peer.port,
      localAddress: peer.localAddress ?? listener.address,
      publicPort: listener.publicPort ?? listener.port,
      trusted: trusted.has(peer.address),
      connection,
    });
    selected.client = context;
    // The listener may have changed during the handshake.
    const isOutdated = this.isOutdated(selected);
    const served = new Http3Connection(connection, context, this.#services.runner);
    if (isOutdated) served.drain();
    return served;
  }

  /** Applies the current listener to a connection. Returns true if the connection must be drained. */
  isOutdated({ name, client }: Http3Server): boolean {
    const runtime = this.#services.runtime(this.listener);
    if (client && !followListener(client, runtime)) return true;
    return !runtime || !tlsServerFor(runtime, name)?.server.tls?.http3;
  }

  onStray(datagram: Buffer, from: DatagramPeer): void {
    this.#strays?.pass(this.listener, datagram, from);
  }

  onOpened(): void {
    this.#services.counts.opened(this.listener);
  }

  onRefused(): void {
    this.#services.counts.refused(this.listener);
  }

  onClosed(wasSecure: boolean): void {
    this.#services.counts.closed(this.listener);
    if (!wasSecure) this.#services.counts.handshakeFailed(this.listener);
  }

  onFault(error: unknown): void {
    this.#services.logger.warn({ listener: this.listener, err: error }, 'HTTP/3 connection failed');
  }
}
