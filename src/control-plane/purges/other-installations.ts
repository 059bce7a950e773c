import type { ClusterSnapshot } from '../apis/cluster-snapshot.js';
import { hasSeveralInstallations } from '../apis/installations.js';
import { normalizeHostname } from '../graph/references/hostname.js';

/**
 * The hostnames that another installation of this gateway may serve in a namespace. Its Gateways may be in namespaces that
 * are not watched, so every route counts.
 */
export function hostnamesElsewhere(cluster: ClusterSnapshot, namespace: string): readonly string[] {
  if (!hasSeveralInstallations(cluster)) return [];
  return [...cluster.HTTPRoute.values(), ...cluster.Ingress.values()]
    .filter(({ metadata }) => metadata.namespace === namespace)
    .flatMap((object) => {
      const hostnames =
        object.kind === 'Ingress' ? object.spec.rules?.map(({ host }) => host) : object.spec.hostnames;
      return hostnames?.length ? hostnames.map(normalizeHostname) : [''];
    });
}
