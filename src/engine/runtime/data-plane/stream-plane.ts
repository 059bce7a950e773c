import type { Listener } from '../../../shared/ir/listener.js';
import type { Certificate } from '../../../shared/ir/tls.js';
import type { Upstream } from '../../../shared/ir/upstream.js';
import { DatagramListener, type DatagramServices } from '../../protocols/l4/datagram-listener.js';
import type { RelayServices } from '../../protocols/l4/relay-services.js';
import { StreamUpstreams } from '../../backends/upstream/stream-upstreams.js';
import { StreamRelays } from '../../protocols/l4/stream-relays.js';
import type { Throttle } from '../../pipeline/exchange/throttle.js';
import type { RelayServer } from '../listeners/connection-acceptor.js';
import type { EndpointStates } from '../../backends/upstream/endpoint-states.js';
import type { UpstreamChanges } from '../../backends/upstream/upstream-registry.js';
import type { SecureContexts } from '../../transport/tls/secure-contexts.js';

type StreamPlaneInit = Omit<RelayServices, 'upstreams'> &
  Omit<DatagramServices, 'upstreams'> & {
    readonly contexts: SecureContexts;
    readonly endpoints: EndpointStates;
  };

/** Serves TCP, non-HTTP TLS and UDP, with the upstreams that they share. */
export class StreamPlane implements RelayServer {
  readonly #services: RelayServices & DatagramServices;
  readonly #relays: StreamRelays;

  constructor(init: StreamPlaneInit) {
    this.#services = { ...init, upstreams: new StreamUpstreams(init.contexts, init.endpoints) };
    this.#relays = new StreamRelays(this.#services);
  }

  /** Ignores the upstreams of other protocols. */
  apply(upstreams: readonly Upstream[], certificates: ReadonlyMap<string, Certificate>): void {
    this.#services.upstreams.apply(upstreams, certificates);
  }

  /** Like `apply`, but leaves all other upstreams unchanged. */
  update(changes: UpstreamChanges, certificates: ReadonlyMap<string, Certificate>): void {
    this.#services.upstreams.update(changes, certificates);
  }

  relay(...connection: Parameters<RelayServer['relay']>): void {
    this.#relays.relay(...connection);
  }

  countDescriptors(held: Map<string, number>): void {
    this.#relays.countDescriptors(held);
  }

  throttle(throttle: Throttle | undefined): void {
    this.#relays.throttle = throttle;
  }

  openDatagrams(listener: Listener): Promise<DatagramListener> {
    return DatagramListener.open(listener, this.#services);
  }

  /** The number of open relays. UDP sessions end with their sockets. */
  get size(): number {
    return this.#relays.size;
  }

  close(): void {
    this.#relays.close();
    this.#services.upstreams.close();
  }
}
