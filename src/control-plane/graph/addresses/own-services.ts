import type { Service, ServicePort } from '../../apis/core/index.js';
import { gatewayConditions } from '../conditions/gateway.js';
import { fingerprint } from '../../../shared/util/collections/fingerprint.js';
import { compareAge } from '../conflicts/precedence.js';
import type { Libraries } from '../libraries.js';
import type { GatewayNode } from '../nodes/gateway-node.js';
import type { ListenerNode } from '../nodes/listener-node.js';
import type { ListenerSetNode } from '../nodes/listener-set-node.js';
import { sharedAddress } from './gateway-address.js';
import type { AddressOutcome, PublishedPorts } from './address-outcome.js';
import { serviceAddresses } from './service-addresses.js';
import { serviceTemplateOf } from './service-template.js';
import { portKeyOf } from './socket.js';
import { trimEnd } from '../../../shared/util/text/cut-text.js';
import type { OwnService, OwnPort } from './own-service.js';

/**
 * The range of pod ports to assign: above the usual service ports, and below the kernel's ephemeral ports.
 */
const FIRST_PORT = 10_000;
const LAST_PORT = 32_767;

const PREFIX = 'gateway-address-';

/**
 * On the Service that provides a Gateway's address, this annotation names the Gateway as `namespace/name`.
 */
export const GATEWAY_ANNOTATION = 'trickstercache.org/address-of';

export interface OwnServiceInput {
  readonly services: ReadonlyMap<string, Service>;
  readonly listenerSets: Iterable<ListenerSetNode>;
  readonly published: PublishedPorts | undefined;
  /** Whether missing Services and ports count as written. */
  readonly assumesServices: boolean;
  readonly libraries: Libraries;
}

/**
 * Mode `service`: every Gateway has its own Service, and thus its own address. The Service is the source of
 * truth for all replicas. They listen on its target ports, so a port is served once the Service has it.
 */
export function assignOwnServices(
  gateways: readonly GatewayNode[],
  input: OwnServiceInput,
): ReadonlyMap<string, AddressOutcome> {
  const { services, published, assumesServices } = input;
  if (gateways.length === 0) return new Map();
  const sets = [...input.listenerSets];
  const model = published && services.get(published.service);
  const selector = model?.spec.selector;
  if (!published || !model || !selector) {
    const used = new Set<number>();
    const outcome = (node: GatewayNode): AddressOutcome =>
      assumesServices ? assumed(portsOf(listenersOf(node, sets), undefined, used)) : WITHOUT_PODS;
    return new Map(gateways.map((node) => [node.id, outcome(node)]));
  }
  const namespace = published.service.slice(0, published.service.indexOf('/'));
  const taken = takenPorts(namespace, services);
  return new Map(
    [...gateways].sort(compareAge).map((node) => {
      const name = serviceNameOf(node.id);
      const existing = services.get(`${namespace}/${name}`);
      const template = serviceTemplateOf(node, model, existing);
      if ('problem' in template) return [node.id, withoutAddress(template.problem)];
      const ports = portsOf(listenersOf(node, sets), existing, taken);
      if (assumesServices && !existing) return [node.id, assumed(ports)];
      const isComplete = existing !== undefined && hasPorts(existing, ports);
      const service = { namespace, name, selector, ports, isComplete, ...template };
      const outcome = outcomeOf(node, service, existing, input.libraries);
      return [node.id, assumesServices ? { ...outcome, podPorts: podPortsOf(ports) } : outcome];
    }),
  );
}

function listenersOf(node: GatewayNode, sets: readonly ListenerSetNode[]): readonly ListenerNode[] {
  return [
    ...node.listeners,
    ...sets.filter((set) => set.gateway === node.id && set.allowed).flatMap((set) => set.listeners),
  ];
}

function assumed(ports: readonly OwnPort[]): AddressOutcome {
  return { bind: ['::'], addresses: [], podPorts: podPortsOf(ports), isAssumed: true };
}

function podPortsOf(ports: readonly OwnPort[]): Readonly<Record<string, number>> {
  return Object.fromEntries(
    ports.map(({ port, protocol, targetPort }) => [`${port}/${protocol}`, targetPort]),
  );
}

const WITHOUT_PODS = withoutAddress(
  'A Service for the Gateway (addressing: service, or routability Cluster) needs kubernetes.published_service, whose pods it selects',
);

function withoutAddress(problem: string): AddressOutcome {
  return { bind: [], addresses: [], problem: gatewayConditions.addressNotAssigned(problem) };
}

/** Unique for each Gateway in the cluster, because all these Services share one namespace. */
function serviceNameOf(gateway: string): string {
  const [, name = ''] = gateway.split('/');
  const readable = name.replaceAll(/[^a-z0-9-]/g, '-').slice(0, 30);
  return `${PREFIX}${trimEnd(readable, '-')}-${fingerprint(gateway).slice(0, 10)}`;
}

function takenPorts(namespace: string, services: OwnServiceInput['services']): Set<number> {
  const own = [...services.values()].filter(
    ({ metadata }) => metadata.namespace === namespace && metadata.name.startsWith(PREFIX),
  );
  return new Set(own.flatMap(({ spec }) => spec.ports.flatMap((port) => targetOf(port) ?? [])));
}

function targetOf({ targetPort }: ServicePort): number | undefined {
  return typeof targetPort === 'number' && targetPort >= FIRST_PORT && targetPort <= LAST_PORT
    ? targetPort
    : undefined;
}

/** Each port keeps its target port. Newly assigned ones are added to `taken`. */
function portsOf(
  listeners: readonly ListenerNode[],
  existing: Service | undefined,
  taken: Set<number>,
): readonly OwnPort[] {
  const wanted = new Map(listeners.map((listener) => [portKeyOf(listener), listener]));
  const ports = [...wanted.keys()].sort().flatMap((portKey): OwnPort[] => {
    const [port = '', protocol = ''] = portKey.split('/');
    const known = existing?.spec.ports.find((one) => `${one.port}/${one.protocol}` === portKey);
    const targetPort = (known && targetOf(known)) ?? takeFree(taken);
    if (targetPort === undefined) return [];
    return [{ protocol: protocol === 'UDP' ? 'UDP' : 'TCP', port: Number(port), targetPort }];
  });
  // HTTP/3 arrives on the same port of the pod as TCP, unless a UDP listener has the port.
  const http3 = new Set(listeners.filter(({ tls }) => tls?.http3?.status === 'True').map(({ port }) => port));
  const quic = ports.filter(
    ({ port }) => http3.has(port) && !wanted.has(portKeyOf({ protocol: 'udp', port })),
  );
  return [...ports, ...quic.map((port): OwnPort => ({ ...port, protocol: 'UDP' }))];
}

function hasPorts({ spec }: Service, ports: readonly OwnPort[]): boolean {
  return ports.every(({ port, protocol, targetPort }) =>
    spec.ports.some((one) => one.port === port && one.protocol === protocol && one.targetPort === targetPort),
  );
}

function takeFree(taken: Set<number>): number | undefined {
  for (let port = FIRST_PORT; port <= LAST_PORT; port++) {
    if (taken.has(port)) continue;
    taken.add(port);
    return port;
  }
  return undefined;
}

function outcomeOf(
  node: GatewayNode,
  service: OwnService,
  existing: Service | undefined,
  libraries: Libraries,
): AddressOutcome {
  const id = `${service.namespace}/${service.name}`;
  if (!existing) {
    const problem = gatewayConditions.addressNotAssigned(
      `The Gateway's Service ${id} has not been created yet`,
    );
    return { bind: [], addresses: [], problem, service };
  }
  const podPorts = Object.fromEntries(
    existing.spec.ports.flatMap((port) => {
      const target = targetOf(port);
      return target === undefined ? [] : [[`${port.port}/${port.protocol}`, target] as const];
    }),
  );
  const address = sharedAddress(node, serviceAddresses(existing), libraries, `Service ${id}`);
  return { ...address, podPorts, service };
}
