/**
 * Decides which entry points get a listener without `--entry-point`. One load balancer replaces all of Traefik's Services,
 * and the input does not say who reaches each. So `web` and `websecure` get one if any Service exposes them, and another
 * entry point only if every Service does. With incomplete settings, only those two get one, on their usual ports.
 */

import type { Service } from '../../../../control-plane/apis/core/service.js';
import { selects } from '../../../../control-plane/graph/references/label-selector.js';
import { recordsOf } from '../../../../shared/util/is-record.js';
import type { Fields, Workspace } from '../../conversion.js';

export interface TraefikPod {
  readonly namespace: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly pod: Fields;
  readonly container: Fields;
}

export interface Listening {
  readonly name: string;
  /** The port is NaN if the address is a placeholder. */
  readonly podPort: number;
  readonly isUdp: boolean;
  /** The address that the entry point is bound to. It is empty or a wildcard for all addresses. */
  readonly host: string | undefined;
}

export interface Exposure {
  /** The ports of the listeners that this entry point gets. */
  readonly ports: readonly number[];
  /** Says why the entry point gets no listener, as a phrase with the entry point as its subject. */
  readonly reasonNotExposed?: string;
  /** The input shows that no client reaches the entry point. */
  readonly isHidden: boolean;
  /** The entry point or its host port is bound to one IP address. */
  readonly isBound: boolean;
  /** Only Services of type ClusterIP lead to the entry point. */
  readonly isInternal: boolean;
  readonly services: readonly Service[];
}

interface PortMapping {
  readonly port: number;
  readonly podPort: number;
  readonly isUdp: boolean;
  readonly host?: unknown;
  readonly service?: Service;
}

export const USUAL_PORTS: ReadonlyMap<string, number> = new Map([
  ['web', 80],
  ['websecure', 443],
]);

/** The chart's entry point for Prometheus, which also gets the routers that name no entry point. */
export const METRICS = 'metrics';
const ALL_ADDRESSES: readonly unknown[] = [undefined, '', '0.0.0.0', '::', '[::]'];

export function servicesOf({ namespace, labels }: TraefikPod, { cluster }: Workspace): readonly Service[] {
  return [...cluster.Service.values()].filter(
    ({ metadata, spec: { selector = {} } }) =>
      metadata.namespace === namespace &&
      Object.keys(selector).length > 0 &&
      selects({ matchLabels: selector }, labels),
  );
}

/** `lacksService` means that no Service or host port exposes the main entry points, which makes the settings incomplete. */
export function resolveExposure<T extends Listening>(
  traefik: TraefikPod,
  entryPoints: readonly T[],
  hasGaps: boolean,
  workspace: Workspace,
): { entryPoints: readonly (T & Exposure)[]; lacksService: boolean; isComplete: boolean } {
  const serving = entryPoints.filter(({ name }) => name !== METRICS);
  const usual = serving.filter(({ name }) => USUAL_PORTS.has(name));
  const leadsTo = (wanted: readonly Listening[]) => (mappings: readonly PortMapping[]) =>
    wanted.some((one) => mappings.some((mapping) => isSamePort(mapping, one)));
  const sources = mappingsOf(traefik, serving, workspace).filter(leadsTo(serving));
  const lacksService = !sources.some(leadsTo(usual.length > 0 ? usual : serving));
  const isComplete = !hasGaps && !lacksService;
  const exposed = entryPoints.map((one) => ({ ...one, ...exposureOf(one, sources, traefik, isComplete) }));
  return { lacksService, isComplete, entryPoints: exposed };
}

function exposureOf(
  entryPoint: Listening,
  sources: readonly (readonly PortMapping[])[],
  { pod }: TraefikPod,
  isComplete: boolean,
): Exposure {
  const matchingPorts = sources
    .map((mappings) => mappings.filter((one) => isSamePort(one, entryPoint)))
    .filter(({ length }) => length > 0);
  const all = matchingPorts.flat();
  const common = [...new Set(all.map(({ port }) => port))].filter((port) =>
    matchingPorts.every((mappings) => mappings.some((one) => one.port === port)),
  );
  const isUnknown = !isComplete || Number.isNaN(entryPoint.podPort);
  const facts = {
    isHidden: !isUnknown && all.length === 0,
    isBound: [entryPoint, ...all].some(({ host }) => !ALL_ADDRESSES.includes(host)),
    isInternal: all.every(({ service }) => service?.spec.type === 'ClusterIP'),
    services: [...new Set(all.flatMap(({ service }) => service ?? []))],
  };
  const closed = (reasonNotExposed: string): Exposure => ({ ...facts, ports: [], reasonNotExposed });
  if (facts.isHidden) return closed('is not exposed by a Service of Traefik');
  const usual = USUAL_PORTS.get(entryPoint.name);
  if (usual !== undefined) return { ...facts, ports: isComplete && common.length > 0 ? common : [usual] };
  if (facts.isBound) return closed('is bound to one address');
  if (pod['hostNetwork'] === true) return closed("is on the node's network, where a firewall may protect it");
  if (isUnknown) return closed('may be private');
  if (matchingPorts.length < sources.length || common.length === 0)
    return closed("is not on the same port of all of Traefik's Services");
  return { ...facts, ports: common };
}

/** Returns one list of port mappings for each Service, and one for the node. */
function mappingsOf(
  traefik: TraefikPod,
  listening: readonly Listening[],
  workspace: Workspace,
): readonly (readonly PortMapping[])[] {
  const declared = recordsOf(traefik.container['ports']);
  const ofServices = servicesOf(traefik, workspace).map((service) =>
    service.spec.ports.map(({ port, protocol, targetPort = port }) => ({
      port,
      podPort: Number(declared.find(({ name }) => name === targetPort)?.['containerPort'] ?? targetPort),
      isUdp: protocol === 'UDP',
      service,
    })),
  );
  const ofNode =
    traefik.pod['hostNetwork'] === true
      ? listening.map((one) => ({ ...one, port: one.podPort }))
      : declared.flatMap(({ hostPort: port, hostIP: host, containerPort, protocol }) =>
          typeof port === 'number'
            ? { port, host, podPort: Number(containerPort), isUdp: protocol === 'UDP' }
            : [],
        );
  return [...ofServices, ofNode];
}

function isSamePort(a: PortMapping, b: Listening): boolean {
  return a.podPort === b.podPort && a.isUdp === b.isUdp;
}
