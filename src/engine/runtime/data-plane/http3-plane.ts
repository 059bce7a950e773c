import type { Listener } from '../../../shared/ir/listener.js';
import type { ConnectionStates } from '../../observability/nginx/connection-states.js';
import type { ListenerOutcome } from '../../../shared/ir/proxy-engine.js';
import { messageOf } from '../../../shared/util/errors.js';
import type { MessageBus } from '../../base/threads/message-bus.js';
import { QuicEndpoint } from '../../protocols/quic/quic-endpoint.js';
import { type ListenerManager, openEverywhere } from '../listeners/listener-manager.js';
import type { Transport } from '../../transport/transport.js';
import { handOver } from './handover.js';
import { Http3Strays } from './http3-strays.js';
import { type Http3Services, Http3Listener, type Http3Server } from './http3-listener.js';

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

  countStates(states: ConnectionStates): void {
    for (const {
      endpoint: { size, busy },
    } of this.#open.values()) {
      states.writing += busy;
      states.waiting += size - busy;
    }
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
