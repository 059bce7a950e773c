import type { ClusterSnapshot } from '../apis/cluster-snapshot.js';
import { TRICKSTER_GROUP } from '../apis/groups.js';
import { normalizeHostname } from '../graph/references/hostname.js';

/**
 * The hostnames that another installation of this gateway may serve in a namespace. Such an installation has a class with
 * another controller name under our domain. Its Gateways may be in namespaces that are not watched, so every route counts.
 */
export function hostnamesElsewhere(cluster: ClusterSnapshot, namespace: string): readonly string[] {
  const controllers = [
    ...[...cluster.GatewayClass.values()].map(({ spec }) => spec.controllerName),
    ...[...cluster.IngressClass.values()].map(({ spec }) => spec.controller ?? ''),
  ];
  if (new Set(controllers.filter((name) => name.startsWith(`${TRICKSTER_GROUP}/`))).size < 2) return [];
  return [...cluster.HTTPRoute.values(), ...cluster.Ingress.values()]
    .filter(({ metadata }) => metadata.namespace === namespace)
    .flatMap((object) => {
      const hostnames =
        object.kind === 'Ingress' ? object.spec.rules?.map(({ host }) => host) : object.spec.hostnames;
      return hostnames?.length ? hostnames.map(normalizeHostname) : [''];
    });
}
