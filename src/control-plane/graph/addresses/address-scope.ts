/** Which clients can reach a Gateway, as far as its manifests tell. */

import { parseNamespacedName } from '../../../shared/formats/object-keys.js';
import type { Service } from '../../apis/core/service.js';
import { GATEWAY_NAMESPACE } from '../../apis/ingress/implied-names.js';
import type { Condition } from '../../apis/meta.js';
import { gatewayConditions } from '../conditions/gateway.js';
import type { Graph } from '../graph.js';
import type { GatewayNode } from '../nodes/gateway-node.js';
import type { ListenerNode } from '../nodes/listener-node.js';
import type { AddressOutcome } from './address-outcome.js';
import { isClusterInternal } from './address-requests.js';
import { configuresLoadBalancer, filtersClients } from './load-balancer-keys.js';
import { findOpeningKey, isPrivate, PRIVATE_ADDRESS, reachesOf, wideningsOf } from './load-balancer-reach.js';
import type { ServiceTemplate } from './service-template.js';
import { portKeyOf } from './socket.js';

/** From the narrowest to the widest. `shared` is the address of the published Service. */
export const ADDRESS_SCOPES = ['cluster', 'private', 'dedicated', 'shared'] as const;
export type AddressScope = (typeof ADDRESS_SCOPES)[number];

type Annotation = readonly [key: string, value: string];

/** The entries of `spec.infrastructure.annotations` that choose or configure a load balancer. */
export function loadBalancerAnnotations({ infrastructure }: GatewayNode): readonly Annotation[] {
  return Object.entries(infrastructure.annotations).filter((entry) => configuresLoadBalancer(...entry));
}

/**
 * Names what the Gateway's existing Service needs before it is as private as the planned one, as the end of the sentence
 * "The Gateway is not served until its Service has …". Undefined if it needs nothing.
 */
export function findMissingPrivacy(
  node: GatewayNode,
  planned: ServiceTemplate,
  { metadata, spec }: Service,
): string | undefined {
  if (isClusterInternal(node)) return spec.type === 'ClusterIP' ? undefined : 'the type ClusterIP';
  const actual = reachesOf(metadata.annotations, spec);
  const widenings = wideningsOf(reachesOf(planned.annotations, planned.spec), actual);
  // A load balancer that is already private keeps serving while it only waits for source ranges or a firewall.
  if (widenings.every(({ provider }) => filtersClients(provider) && isPrivate(actual))) return undefined;
  // Server-side apply does not remove annotations that another field manager has added or restored.
  const unplanned = Object.entries(metadata.annotations ?? {}).filter(
    ([key]) => !(key in planned.annotations),
  );
  const opening = findOpeningKey(planned, unplanned);
  if (opening !== undefined && isPrivate(reachesOf(node.infrastructure.annotations, planned.spec)))
    return `no annotation ${opening}, which makes the load balancer public`;
  const missing = loadBalancerAnnotations(node).filter(
    ([key, value]) => metadata.annotations?.[key] !== value,
  );
  return missing.length > 0 ? `the annotation ${missing.map(([key]) => key).join(' and ')}` : undefined;
}

/** For a Gateway that is not served, this is the scope that it requests. */
export function scopeOfAddress(node: GatewayNode, address: AddressOutcome): AddressScope {
  if (isClusterInternal(node)) return 'cluster';
  if (node.parameters.addressing === 'shared' && address.bind.length > 0) return 'shared';
  const addresses = [...node.requestedAddresses, ...address.addresses].flatMap(({ value }) => value ?? []);
  const isInternal =
    isPrivate(address.reaches ?? reachesOf(node.infrastructure.annotations)) ||
    (addresses.length > 0 && addresses.every((value) => PRIVATE_ADDRESS.test(value)));
  return isInternal ? 'private' : 'dedicated';
}

/** How many of the other Gateways a message names. A count would change every status with each new Gateway. */
const MAX_NAMED = 3;

/** The SharedAddress condition of each Gateway that has an address and a port in common with another, by Gateway. */
export function findSharedAddresses({
  gateways,
  listenerSets,
}: Pick<Graph, 'gateways' | 'listenerSets'>): ReadonlyMap<string, Condition> {
  // One listener stands for all that its Gateway has on a port.
  const byPort = new Map(
    gateways
      .filter(({ node }) => node.parameters.addressing === 'shared')
      .map(({ node }) => [node.id, new Map<number, ListenerNode>()]),
  );
  if (byPort.size < 2) return new Map();
  for (const { listeners } of [...gateways, ...listenerSets])
    for (const { node, served } of listeners)
      if (served) byPort.get(node.gateway)?.set(node.protocol === 'udp' ? -node.port : node.port, node);
  const served = [...byPort.values()].flatMap((listeners) => [...listeners.values()]);
  const users = new Map(
    [...Map.groupBy(served, portKeyOf)].map(([port, listeners]) => [
      port,
      [...new Set(listeners.map(({ gateway }) => gateway))].sort(),
    ]),
  );
  const conditions = new Map<string, Condition>();
  for (const [gateway, listeners] of Map.groupBy(served, (listener) => listener.gateway)) {
    const ports = [...new Set(listeners.map(portKeyOf))]
      .filter((port) => (users.get(port)?.length ?? 0) > 1)
      .sort();
    const others = [
      ...new Set(ports.flatMap((port) => users.get(port)?.slice(0, MAX_NAMED + 2) ?? [])),
    ].filter((id) => id !== gateway);
    const names =
      others.slice(0, MAX_NAMED).map(describeGateway).join(', ') +
      (others.length > MAX_NAMED ? ' and others' : '');
    if (ports.length > 0) conditions.set(gateway, gatewayConditions.sharedAddress(ports, names));
  }
  return conditions;
}

function describeGateway(id: string): string {
  const { namespace, name } = parseNamespacedName(id);
  return namespace === GATEWAY_NAMESPACE ? `the Ingresses of class ${name}` : `Gateway ${id}`;
}
