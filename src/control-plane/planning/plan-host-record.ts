import type { ClusterSnapshot } from '../apis/cluster-snapshot.js';
import type { Graph } from '../graph/graph.js';

/** The text that the record of hostnames should have. It visits every route, so only the leader asks, and rarely. */
export function planHostRecord({ hosts }: Pick<Graph, 'hosts'>, cluster: ClusterSnapshot): string {
  let named: ReadonlySet<string> | undefined;
  return hosts.record.next(hosts.served(), (namespace, hostname) =>
    (named ??= namedHostnames(cluster)).has(`${namespace} ${hostname}`),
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
