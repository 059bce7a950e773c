/**
 * The UDP relay.
 *
 * It forwards the datagrams that arrive at a listener's socket to an endpoint, and returns the replies from
 * the address and port that the client sent to. A client's address and port, with the address that it sent to,
 * define a session, which stays with its endpoint.
 *
 * Each worker has its own socket (`reusePort`). The kernel selects the socket by a hash of both addresses and
 * ports, so the datagrams of a client reach the same worker while the set of workers is unchanged.
 */
import type { CauseId } from '../../../shared/causes/causes.js';
import { withoutMapping } from '../../../shared/formats/network/canonical-address.js';
import { isUnavailable } from '../../pipeline/exchange/backend/upstream.js';
import type { Listener, ListenerSettings } from '../../../shared/ir/listener.js';
import type {
  DatagramHandler,
  DatagramPeer,
  DatagramSocket,
} from '../../transport/datagrams/datagram-socket.js';
import { RECEIVED, SENT } from '../../transport/forwarder.js';
import type { TransportError } from '../../transport/transport.js';
import { ConnectionRecorder } from './connection-recorder.js';
import { EvictionOrder } from './datagram-eviction.js';
import type { RelayServices } from './relay-services.js';
import type { StreamDestination } from './stream-destination.js';
import { DatagramSession } from './datagram-session.js';

/** A refused client has no session, so each of its datagrams would get a line in the access log. */
const LOGGED_REFUSALS_PER_SECOND = 10;

/** The current configuration of a listener. */
export interface DatagramRuntime {
  readonly listener: { readonly settings: Pick<ListenerSettings, 'udpSessionsLimit' | 'udpIdleTimeoutMs'> };
  /** The destination of new sessions, or undefined if there is none. */
  readonly stream: StreamDestination | undefined;
}

export interface DatagramServices extends Pick<
  RelayServices,
  'transport' | 'wheel' | 'counts' | 'observer' | 'upstreams' | 'failovers'
> {
  readonly runtime: (listener: string) => DatagramRuntime | undefined;
  readonly reusePort: boolean;
  readonly onFault: (listener: string, error: TransportError) => void;
}

export class DatagramListener implements DatagramHandler {
  readonly #listener: string;
  readonly #local: ConnectionRecorder['local'];
  readonly #services: DatagramServices;
  readonly #socket: DatagramSocket;
  readonly #bytes: Float64Array;
  readonly #sessions = new Map<string, DatagramSession>();
  readonly #order = new EvictionOrder<DatagramSession>();
  #refusalsSince = -Infinity;
  #refusals = 0;

  private constructor({ key: listener, address, port, publicPort }: Listener, services: DatagramServices) {
    this.#listener = listener;
    this.#local = { address, port: publicPort ?? port };
    this.#services = services;
    this.#socket = services.transport.createDatagramSocket(this);
    this.#bytes = services.counts.bytes(listener);
  }

  /** Rejects with the system's code (`EADDRINUSE`, `EACCES`, `EADDRNOTAVAIL`). */
  static async open(listener: Listener, services: DatagramServices): Promise<DatagramListener> {
    const opened = new DatagramListener(listener, services);
    await opened.#socket.bind(listener, services.reusePort);
    return opened;
  }

  /** Also ends the sessions, because their replies cannot be delivered without the socket. */
  close(): Promise<void> {
    for (const session of [...this.#sessions.values()]) session.end('udp-route-changed');
    return this.#socket.close();
  }

  onDatagram(datagram: Buffer, client: DatagramPeer): void {
    const runtime = this.#services.runtime(this.#listener);
    if (!runtime) return;
    const name = `${client.address}|${client.port}|${client.localAddress ?? ''}`;
    const session = this.#known(name, runtime.stream) ?? this.#begin(name, client, runtime);
    if (!session) return;
    this.#bytes[RECEIVED] = (this.#bytes[RECEIVED] ?? 0) + datagram.length;
    session.send(datagram);
    if (!session.over) this.#order.touch(session, this.#services.wheel.now());
  }

  onFault(error: TransportError): void {
    this.#services.onFault(this.#listener, error);
  }

  /** The client's session, unless the configuration no longer sends it there. */
  #known(name: string, now: StreamDestination | undefined): DatagramSession | undefined {
    const session = this.#sessions.get(name);
    if (!session) return undefined;
    if (session.destination !== now) {
      if (!now?.includes(session.upstream)) {
        session.end('udp-route-changed');
        return undefined;
      }
      session.destination = now;
    }
    // A flow may never pause, so a session that failover has moved would otherwise stay on its standby.
    if (session.failover?.mayReturn !== true) return session;
    session.end('udp-route-changed');
    return undefined;
  }

  #begin(
    name: string,
    client: DatagramPeer,
    { listener: { settings }, stream: destination }: DatagramRuntime,
  ): DatagramSession | undefined {
    const { transport, wheel, counts, upstreams } = this.#services;
    const recorder = this.#recorderOf(client, destination);
    if (this.#isDenied(destination, recorder)) return undefined;
    const address = recorder.client;
    const { upstream, failover } = destination ? destination.choose(address, this.#services) : {};
    recorder.upstream = upstream;
    const endpoint =
      upstream === undefined ? undefined : upstreams.get(upstream)?.choose(undefined, undefined, { address });
    if (!destination || upstream === undefined || !endpoint || isUnavailable(endpoint)) {
      this.#refuse(recorder, 'udp-no-endpoint');
      return undefined;
    }
    if (!this.#makeRoom(settings.udpSessionsLimit)) {
      this.#refuse(recorder, 'udp-sessions-limit');
      return undefined;
    }
    counts.opened(this.#listener);
    const session: DatagramSession = new DatagramSession({
      upstream,
      endpoint,
      destination,
      recorder,
      failover,
      idleMs: settings.udpIdleTimeoutMs,
      transport,
      wheel,
      onReply: (datagram) => {
        this.#order.touch(session, wheel.now());
        this.#reply(datagram, client);
      },
      onOver: (ended, cause) => {
        if (hasNeverWorked(ended, cause)) this.#refuse(recorder, cause);
        else recorder.endWith(cause);
        this.#order.delete(ended);
        this.#sessions.delete(name);
        counts.closed(this.#listener);
      },
    });
    if (session.over) return undefined;
    this.#sessions.set(name, session);
    return session;
  }

  #recorderOf(peer: DatagramPeer, destination: StreamDestination | undefined): ConnectionRecorder {
    // `peer` keeps the IPv4-mapped form of the address, because the socket needs that form for replies.
    const client = withoutMapping(peer.address);
    const local = {
      address: withoutMapping(peer.localAddress ?? this.#local.address),
      port: this.#local.port,
    };
    return new ConnectionRecorder(
      this.#services.observer,
      { protocol: 'UDP', listener: this.#listener, client, local, serverName: '' },
      destination,
    );
  }

  /** Also records the refusal. */
  #isDenied(destination: StreamDestination | undefined, recorder: ConnectionRecorder): boolean {
    const denial = destination?.checkAddress?.(recorder);
    if (denial) this.#refuse(recorder, denial.cause, denial.detail);
    return denial !== undefined;
  }

  #refuse(recorder: ConnectionRecorder, cause: CauseId, detail?: string): void {
    const now = this.#services.wheel.now();
    if (now - this.#refusalsSince >= 1_000) {
      this.#refusalsSince = now;
      this.#refusals = 0;
    }
    recorder.isUnlogged = ++this.#refusals > LOGGED_REFUSALS_PER_SECOND;
    recorder.endWith(cause, detail);
  }

  /** Returns false if all sessions are busy. */
  #makeRoom(limit: number): boolean {
    while (this.#sessions.size >= limit) {
      const evicted = this.#order.next(this.#services.wheel.now());
      if (!evicted) return false;
      evicted.end(evicted.traffic === 'answered' ? 'udp-session-recycled' : 'udp-session-evicted');
    }
    return true;
  }

  #reply(datagram: Buffer, client: DatagramPeer): void {
    this.#bytes[SENT] = (this.#bytes[SENT] ?? 0) + datagram.length;
    this.#socket.sendTo(datagram, client);
  }
}

/** Such a session counts as a refusal, because the client's next datagram starts another that fails in the same way. */
function hasNeverWorked({ received }: DatagramSession, cause: CauseId): boolean {
  return received === 0 && (cause === 'udp-endpoint-unreachable' || cause === 'udp-no-socket');
}
