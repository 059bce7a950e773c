import type { Message } from '../../../shared/causes/problem-message.js';
import type { Service } from '../../apis/core/index.js';
import { gatewayConditions } from '../conditions/gateway.js';
import { compareAge } from '../conflicts/precedence.js';
import type { Libraries } from '../libraries.js';
import type { GatewayNode } from '../nodes/gateway-node.js';
import type { ListenerNode, ListenerSetNode } from '../nodes/listener-node.js';
import { selectServiceAddresses } from './gateway-address.js';
import type { AddressOutcome, OwnPort, OwnService } from './address-outcome.js';
import { findMissingPrivacy } from './address-scope.js';
import { gatewayOfService, serviceNameOf } from './address-services.js';
import { reachesOf } from './load-balancer-reach.js';
import { assignedPortOf, PodPorts, targetNumberOf } from './pod-ports.js';
import { serviceAddresses } from './service-addresses.js';
import { lostAnnotations, serviceTemplateOf } from './service-template.js';
import { portKeyOf } from './socket.js';

export interface OwnServiceInput {
  readonly published: Service | undefined;
  /** The Services in the published Service's namespace that look like those of Gateways. */
  readonly services: readonly Service[];
  readonly listenerSets: readonly ListenerSetNode[];
  /** The ports of other listeners and of the process itself. */
  readonly usedPorts: readonly number[];
  /** For offline commands: treats each planned Service as if it existed already. */
  readonly assumesServices: boolean;
  readonly hasProxyProtocol: (port: number) => boolean;
  readonly libraries: Libraries;
}

export interface OwnServices {
  /** By Gateway. */
  readonly outcomes: ReadonlyMap<string, AddressOutcome>;
  /** The pod ports (`20000/TCP`) that these Services lead to, sorted. No other listener may use them. */
  readonly dedicatedPorts: readonly string[];
}

/**
 * Mode `service`: every Gateway has its own Service, and thus its own address. The Service is the source of
 * truth for all replicas. They listen on its target ports, so a port is served once the Service has it.
 *
 * A pod port that two Services lead to is served for neither, because each address would reach the routes of the
 * other. The Services of Gateways then move to other pod ports.
 */
export function assignOwnServices(gateways: readonly GatewayNode[], input: OwnServiceInput): OwnServices {
  const { published, services, listenerSets: sets, assumesServices } = input;
  const selector = published?.spec.selector;
  if (!published || !selector) {
    const free = new PodPorts([], input.usedPorts);
    const outcome = (node: GatewayNode): AddressOutcome =>
      assumesServices
        ? {
            ...assumedOutcome(planServicePorts(node, sets, undefined, free)),
            reaches: reachesOf(node.infrastructure.annotations),
          }
        : NO_PUBLISHED_SERVICE;
    return { outcomes: new Map(gateways.map((node) => [node.id, outcome(node)])), dedicatedPorts: [] };
  }
  const names = new Set(gateways.map(({ id }) => serviceNameOf(id)));
  const own = services.filter(
    (service) => names.has(service.metadata.name) || gatewayOfService(service, published) !== undefined,
  );
  const byName = new Map(own.map((service) => [service.metadata.name, service]));
  const podPorts = new PodPorts(
    [published, ...own],
    [...input.usedPorts, ...services.flatMap(({ spec }) => spec.ports.map(targetNumberOf))],
  );
  const outcomes = gateways.toSorted(compareAge).map((node): readonly [string, AddressOutcome] => {
    const name = serviceNameOf(node.id);
    const existing = byName.get(name);
    const hasProxyProtocol = listenersOf(node, sets).every(
      ({ port, protocol }) => protocol !== 'udp' && input.hasProxyProtocol(port),
    );
    const template = serviceTemplateOf(node, published, existing, hasProxyProtocol);
    if ('problem' in template) return [node.id, withoutAddress(template.problem)];
    const ports = planServicePorts(node, sets, existing, podPorts);
    const reaches = reachesOf(template.annotations, template.spec);
    const missing = existing && findMissingPrivacy(node, template, existing);
    if (assumesServices && (!existing || missing !== undefined))
      return [node.id, { ...assumedOutcome(ports), reaches }];
    const service = { namespace: published.metadata.namespace, name, selector, ports, ...template };
    const notInherited = lostAnnotations(published, template);
    const outcome = {
      ...outcomeOfService(node, service, { existing, missing, podPorts }, input.libraries),
      reaches,
      ...(notInherited.length > 0 && { notInherited }),
    };
    return [node.id, assumesServices ? { ...outcome, podPorts: podPortsOf(ports) } : outcome];
  });
  const dedicatedPorts = own.flatMap(({ spec }) =>
    spec.ports.flatMap((port) => {
      const target = assignedPortOf(port);
      return target === undefined ? [] : [`${target}/${port.protocol}`];
    }),
  );
  return { outcomes: new Map(outcomes), dedicatedPorts: dedicatedPorts.sort() };
}

function listenersOf(node: GatewayNode, sets: readonly ListenerSetNode[]): readonly ListenerNode[] {
  return [
    ...node.listeners,
    ...sets.filter((set) => set.gateway === node.id && set.allowed).flatMap((set) => set.listeners),
  ];
}

function assumedOutcome(ports: readonly OwnPort[]): AddressOutcome {
  return { bind: ['::'], addresses: [], podPorts: podPortsOf(ports), isAssumed: true };
}

function podPortsOf(ports: readonly OwnPort[]): Readonly<Record<string, number>> {
  return Object.fromEntries(
    ports.map(({ port, protocol, targetPort }) => [`${port}/${protocol}`, targetPort]),
  );
}

const NO_PUBLISHED_SERVICE = withoutAddress(
  'A Service for the Gateway (addressing: service, or routability Cluster) needs kubernetes.published_service, whose pods it selects',
);

function withoutAddress(problem: Message): AddressOutcome {
  return { bind: [], addresses: [], problem: gatewayConditions.addressNotAssigned(problem) };
}

/** The ports of a Gateway's Service. Each keeps its target port, unless another port or Service routes to it too. */
function planServicePorts(
  node: GatewayNode,
  sets: readonly ListenerSetNode[],
  existing: Service | undefined,
  podPorts: PodPorts,
): readonly OwnPort[] {
  const listeners = listenersOf(node, sets);
  const wanted = new Map(listeners.map((listener) => [portKeyOf(listener), listener]));
  const kept = new Set<number>();
  const keep = (portKey: string): number | undefined => {
    const known = existing?.spec.ports.find((one) => `${one.port}/${one.protocol}` === portKey);
    const target = known && assignedPortOf(known);
    if (!existing || target === undefined) return undefined;
    if (kept.has(target) || podPorts.isShared(existing.metadata.name, target)) return undefined;
    kept.add(target);
    return target;
  };
  const ports = [...wanted.keys()].sort().flatMap((portKey): OwnPort[] => {
    const [port = '', protocol = ''] = portKey.split('/');
    const targetPort = keep(portKey) ?? podPorts.take(`${node.id} ${node.ref.uid} ${portKey}`);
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

interface ServiceState {
  readonly existing: Service | undefined;
  readonly missing: string | undefined;
  readonly podPorts: PodPorts;
}

function outcomeOfService(
  node: GatewayNode,
  service: OwnService,
  { existing, missing, podPorts }: ServiceState,
  libraries: Libraries,
): AddressOutcome {
  const id = `${service.namespace}/${service.name}`;
  if (!existing)
    return { ...withoutAddress(`The Gateway's Service ${id} has not been created yet`), service };
  if (missing !== undefined)
    return { ...withoutAddress(`The Gateway is not served until its Service ${id} has ${missing}`), service };
  const ports = existing.spec.ports.flatMap((port) => {
    const target = assignedPortOf(port);
    if (target === undefined) return [];
    const isShared = podPorts.isShared(service.name, target, port.protocol);
    return [{ portKey: `${port.port}/${port.protocol}`, target, isShared }];
  });
  const shared = ports.find(({ isShared }) => isShared);
  return {
    ...selectServiceAddresses(node, serviceAddresses(existing), libraries, `Service ${id}`),
    ...(shared && {
      problem: gatewayConditions.addressNotAssigned(
        `Port ${shared.portKey} is not served until Service ${id} has a new target port, because another Service also leads to pod port ${shared.target}`,
      ),
    }),
    podPorts: Object.fromEntries(ports.flatMap((one) => (one.isShared ? [] : [[one.portKey, one.target]]))),
    service,
  };
}
