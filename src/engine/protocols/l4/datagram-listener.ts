/**
 * The UDP relay.
 *
 * It forwards the datagrams that arrive at a listener's socket to an endpoint, and returns the replies from
 * the address and port that the client sent to. A client's address and port define a session, which stays
 * with its endpoint.
 *
 * Each worker has its own socket (`reusePort`). The kernel selects the socket by a hash of both addresses and
 * ports, so the datagrams of a client reach the same worker while the set of workers is unchanged.
 */
import { isUnavailable } from '../../pipeline/exchange/contracts/upstream.js';
import type { Listener, ListenerSettings } from '../../../shared/ir/listener.js';
import type {
  DatagramHandler,
  DatagramPeer,
  DatagramSocket,
} from '../../transport/datagrams/datagram-socket.js';
import { RECEIVED, SENT } from '../../transport/forwarder.js';
import type { TransportError } from '../../transport/transport.js';
import { DatagramSession } from './datagram-session.js';
import type { RelayServices } from './relay-services.js';
import type { StreamDestination } from './stream-destination.js';

/**
 * The maximum number of busy sessions skipped in the search for an idle one, so that its cost does not grow with their
 * number.
 */
const SECOND_CHANCES = 64;

/** The current configuration of a listener. */
export interface DatagramRuntime {
  readonly listener: { readonly settings: Pick<ListenerSettings, 'udpSessionsLimit' | 'udpIdleTimeoutMs'> };
  /** The destination of new sessions, or undefined if there is none. */
  readonly stream: StreamDestination | undefined;
}

export interface DatagramServices extends Pick<
  RelayServices,
  'transport' | 'wheel' | 'counts' | 'upstreams'
> {
  readonly runtime: (listener: string) => DatagramRuntime | undefined;
  readonly reusePort: boolean;
  readonly onFault: (listener: string, error: TransportError) => void;
}

export class DatagramListener implements DatagramHandler {
  readonly #listener: string;
  readonly #services: DatagramServices;
  readonly #socket: DatagramSocket;
  readonly #bytes: Float64Array;
  /** Ordered by the time of their last check, oldest first. */
  readonly #sessions = new Map<string, DatagramSession>();
  /** The number of datagrams from all clients. */
  #datagrams = 0;

  private constructor(listener: string, services: DatagramServices) {
    this.#listener = listener;
    this.#services = services;
    this.#socket = services.transport.createDatagramSocket(this);
    this.#bytes = services.counts.bytes(listener);
  }

  /** Rejects with the system's code (`EADDRINUSE`, `EACCES`, `EADDRNOTAVAIL`). */
  static async open(listener: Listener, services: DatagramServices): Promise<DatagramListener> {
    const opened = new DatagramListener(listener.key, services);
    await opened.#socket.bind(listener, services.reusePort);
    return opened;
  }

  /** Also ends the sessions, because their replies cannot be delivered without the socket. */
  close(): Promise<void> {
    for (const session of [...this.#sessions.values()]) session.end();
    return this.#socket.close();
  }

  onDatagram(datagram: Buffer, client: DatagramPeer): void {
    const runtime = this.#services.runtime(this.#listener);
    if (!runtime) return;
    const name = `${client.address}|${client.port}`;
    const session = this.#known(name, runtime.stream) ?? this.#begin(name, client, runtime);
    if (!session) return;
    session.lastDatagram = ++this.#datagrams;
    this.#bytes[RECEIVED] = (this.#bytes[RECEIVED] ?? 0) + datagram.length;
    session.send(datagram);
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
        session.end();
        return undefined;
      }
      session.destination = now;
    }
    return session;
  }

  #begin(
    name: string,
    client: DatagramPeer,
    { listener: { settings }, stream: destination }: DatagramRuntime,
  ): DatagramSession | undefined {
    const { transport, wheel, counts, upstreams } = this.#services;
    const upstream = destination?.next(client.address);
    const endpoint =
      upstream === undefined ? undefined : upstreams.get(upstream)?.choose(undefined, undefined, client);
    if (!destination || upstream === undefined || !endpoint || isUnavailable(endpoint)) return undefined;
    while (this.#sessions.size >= settings.udpSessionsLimit) this.#quietOne()?.end();
    counts.opened(this.#listener);
    const session = new DatagramSession({
      upstream,
      endpoint,
      destination,
      idleMs: settings.udpIdleTimeoutMs,
      transport,
      wheel,
      onReply: (datagram) => {
        this.#reply(datagram, client);
      },
      onOver: () => {
        this.#sessions.delete(name);
        counts.closed(this.#listener);
      },
    });
    if (session.over) return undefined;
    // A client that sends only one datagram counts as idle.
    session.seenDatagram = this.#datagrams + 1;
    this.#sessions.set(name, session);
    return session;
  }

  /**
   * Picks a session that has sent nothing since it was last checked. If none is nearby, picks the next one.
   */
  #quietOne(): DatagramSession | undefined {
    let chances = SECOND_CHANCES;
    for (const [name, session] of this.#sessions) {
      if (session.lastDatagram === session.seenDatagram || chances-- === 0) return session;
      session.seenDatagram = session.lastDatagram;
      this.#sessions.delete(name);
      this.#sessions.set(name, session);
    }
    return undefined;
  }

  #reply(datagram: Buffer, client: DatagramPeer): void {
    this.#bytes[SENT] = (this.#bytes[SENT] ?? 0) + datagram.length;
    this.#socket.sendTo(datagram, client);
  }
}
