import type { ClusterSnapshot } from '../apis/cluster-snapshot.js';
import { blockedNamespaces } from '../apis/source-gaps.js';
import { CLUSTER_SCOPE } from '../graph/addresses/address-requests.js';
import { reservedAddresses } from '../graph/addresses/recorded-addresses.js';
import { ownedAddressOf } from '../graph/conflicts/resolve-listeners.js';
import type { Graph } from '../graph/graph.js';

type HostGraph = Pick<Graph, 'hosts' | 'gateways' | 'listenerSets' | 'routes'>;

/** The text that the record of hostnames should have. It visits every route, so only the leader asks, and rarely. */
export function planHostRecord(graph: HostGraph, cluster: ClusterSnapshot): string {
  const blocked = blockedNamespaces(cluster);
  let attached: ReadonlySet<string> | undefined;
  let named: ReadonlySet<string> | undefined;
  return graph.hosts.record.next(
    graph.hosts.served(),
    {
      isSuspended: (namespace, hostname) =>
        blocked.includes(namespace) ||
        (attached ??= attachedHostnames(graph)).has(`${namespace} ${hostname}`),
      isNamed: (namespace, hostname) => (named ??= namedHostnames(cluster)).has(`${namespace} ${hostname}`),
    },
    poolAddresses(graph, cluster),
  );
}

function poolAddresses(
  { gateways, hosts }: HostGraph,
  cluster: ClusterSnapshot,
): ReadonlyMap<string, readonly string[]> {
  const planned = new Map(
    reservedAddresses(
      hosts.record,
      gateways.map(({ node }) => node),
      cluster,
    ),
  );
  for (const { node, address } of gateways) {
    const isPooled = node.refused ? address.isReserved : node.parameters.addressing === 'pool';
    const assigned = address.addresses.filter(({ routability }) => routability !== CLUSTER_SCOPE);
    if (isPooled && assigned.length > 0)
      planned.set(
        node.id,
        assigned.map(({ value }) => value),
      );
  }
  return planned;
}

/**
 * As `namespace hostname`: those of the listeners on shared addresses, and of their routes. Only a fault, such as a
 * missing certificate, keeps them from being served.
 */
function attachedHostnames({ gateways, listenerSets, routes }: HostGraph): ReadonlySet<string> {
  const shared = new Set(
    gateways.flatMap(({ node }) => (ownedAddressOf(node) === undefined ? [] : [node.id])),
  );
  const uses = [
    ...[...gateways, ...listenerSets]
      .flatMap(({ listeners }) => listeners)
      .map(({ node }) => ({ namespace: node.owner.namespace, listener: node, hostnames: [node.hostname] })),
    ...routes.flatMap(({ route: { namespace, parents } }) =>
      parents.flatMap(({ attached }) => attached.map((one) => ({ ...one, namespace }))),
    ),
  ];
  return new Set(
    uses
      .filter(({ listener }) => shared.has(listener.gateway))
      .flatMap(({ namespace, hostnames }) => hostnames.map((hostname) => `${namespace} ${hostname}`)),
  );
}

/** As `namespace hostname`, whether or not the object is served. */
function namedHostnames(cluster: ClusterSnapshot): ReadonlySet<string> {
  const { Gateway, ListenerSet, HTTPRoute, GRPCRoute, TLSRoute, Ingress } = cluster;
  const objects = [
    ...[...Gateway.values(), ...ListenerSet.values()].map(
      ({ metadata, spec }) => [metadata, spec.listeners.map(({ hostname }) => hostname)] as const,
    ),
    ...[...HTTPRoute.values(), ...GRPCRoute.values(), ...TLSRoute.values()].map(
      ({ metadata, spec }) => [metadata, spec.hostnames] as const,
    ),
    ...[...Ingress.values()].map(
      ({ metadata, spec }) => [metadata, spec.rules?.map(({ host }) => host)] as const,
    ),
  ];
  return new Set(
    objects.flatMap(([{ namespace }, hostnames = []]) =>
      hostnames.map((hostname = '') => `${namespace} ${hostname}`),
    ),
  );
}
