import type { Listener } from '../../../shared/ir/listener.js';
import type { Certificate } from '../../../shared/ir/tls.js';
import type { Upstream } from '../../../shared/ir/upstream.js';
import { DatagramListener, type DatagramServices } from '../../protocols/l4/datagram-listener.js';
import type { RelayServices } from '../../protocols/l4/relay-services.js';
import { StreamUpstreams } from '../../backends/upstream/stream-upstreams.js';
import { StreamRelays } from '../../protocols/l4/stream-relays.js';
import type { EndpointStates } from '../../backends/upstream/endpoint-states.js';
import type { UpstreamChanges } from '../../backends/upstream/upstream-registry.js';
import type { SecureContexts } from '../../transport/tls/secure-contexts.js';

type StreamPlaneInit = Omit<RelayServices, 'upstreams'> &
  Omit<DatagramServices, 'upstreams'> & {
    readonly contexts: SecureContexts;
    readonly endpoints: EndpointStates;
  };

/** Serves TCP, non-HTTP TLS and UDP, with the upstreams that they share. */
export class StreamPlane {
  /** The TCP and TLS relays. UDP sessions are not among them, and end with their sockets. */
  readonly relays: StreamRelays;
  readonly #services: RelayServices & DatagramServices;

  constructor(init: StreamPlaneInit) {
    this.#services = { ...init, upstreams: new StreamUpstreams(init.contexts, init.endpoints) };
    this.relays = new StreamRelays(this.#services);
  }

  /** Ignores the upstreams of other protocols. */
  apply(upstreams: readonly Upstream[], certificates: ReadonlyMap<string, Certificate>): void {
    this.#services.upstreams.apply(upstreams, certificates);
  }

  /** Like `apply`, but leaves all other upstreams unchanged. */
  update(changes: UpstreamChanges, certificates: ReadonlyMap<string, Certificate>): void {
    this.#services.upstreams.update(changes, certificates);
  }

  openDatagrams(listener: Listener): Promise<DatagramListener> {
    return DatagramListener.open(listener, this.#services);
  }

  close(): void {
    this.relays.close();
    this.#services.upstreams.close();
  }
}
