import type { Service, ServicePort } from '../../apis/core/index.js';
import { fingerprint } from '../../../shared/util/collections/fingerprint.js';

/** The range of pod ports: above the usual service ports, and below the kernel's ephemeral ports. */
const FIRST_PORT = 10_000;
const LAST_PORT = 32_767;
const PORT_COUNT = LAST_PORT - FIRST_PORT + 1;
/** New ports avoid those of the kubelet, of sidecars and of NodePorts, which matters with `hostNetwork`. */
const PREFERRED = { first: 20_000, count: 10_000 };

/** The pod port of a Gateway's Service port. Undefined if it is not one that this controller assigns. */
export function assignedPortOf({ targetPort }: ServicePort): number | undefined {
  return typeof targetPort === 'number' && isPodPort(targetPort) ? targetPort : undefined;
}

export function isPodPort(port: number): boolean {
  return port >= FIRST_PORT && port <= LAST_PORT;
}

/** A named target port is taken to have the number of its Service port, as in the manifests. */
export function targetNumberOf({ port, targetPort }: ServicePort): number {
  return typeof targetPort === 'number' ? targetPort : port;
}

interface Use {
  readonly service: string;
  readonly protocol: ServicePort['protocol'];
  readonly port: number;
}

/** Tracks which Services route to each pod port, and assigns free ports. */
export class PodPorts {
  readonly #uses: ReadonlyMap<number, readonly Use[]>;
  readonly #unavailable: Set<number>;

  /**
   * @param services the Services that select the pods: the published Service and the Services of Gateways
   * @param avoided further ports that must not be assigned
   */
  constructor(services: readonly Service[], avoided: Iterable<number>) {
    const uses = services.flatMap(({ metadata: { name: service }, spec }) =>
      spec.ports.map((one): Use => ({ service, protocol: one.protocol, port: targetNumberOf(one) })),
    );
    this.#uses = Map.groupBy(uses, ({ port }) => port);
    this.#unavailable = new Set([...this.#uses.keys(), ...avoided]);
  }

  /** Whether a Service other than `service` routes to the pod port. Without `protocol`, any protocol counts. */
  isShared(service: string, port: number, protocol?: ServicePort['protocol']): boolean {
    return (this.#uses.get(port) ?? []).some(
      (use) => use.service !== service && use.protocol === (protocol ?? use.protocol),
    );
  }

  /**
   * Assigns the first free port from a hash of `seed`. Two leaders with different views then choose the same port for
   * one listener and different ports for two. A released port, which a lagging replica may still serve, is not the next
   * one to be assigned.
   */
  take(seed: string): number | undefined {
    const start = PREFERRED.first + (Number.parseInt(fingerprint(seed).slice(-8), 36) % PREFERRED.count);
    for (let step = 0; step < PORT_COUNT; step++) {
      const port = FIRST_PORT + ((start - FIRST_PORT + step) % PORT_COUNT);
      if (this.#unavailable.has(port)) continue;
      this.#unavailable.add(port);
      return port;
    }
    return undefined;
  }
}
