import type { ClusterSnapshot } from '../apis/cluster-snapshot.js';
import type { Service } from '../apis/core/service.js';
import { GATEWAY_ANNOTATION } from '../graph/addresses/own-services.js';
import type { Graph } from '../graph/graph.js';
import { ObjectIndex } from '../graph/memory/object-index.js';

/**
 * The Services (`namespace/name`) that no longer provide the address of a Gateway. While a Gateway cannot be
 * evaluated because its class is missing or invalid, its Service stays, because a released load balancer
 * address cannot be recovered.
 */
export class ObsoleteServices {
  readonly #byGateway = new ObjectIndex<Service>(({ metadata }) => {
    const gateway = metadata.annotations?.[GATEWAY_ANNOTATION];
    return gateway === undefined ? [] : [gateway];
  });

  /** Sorted. */
  find(
    { gateways }: Pick<Graph, 'gateways'>,
    cluster: Pick<ClusterSnapshot, 'Gateway' | 'Service'>,
  ): readonly string[] {
    const byGateway = this.#byGateway.of(cluster.Service);
    if (byGateway.size === 0) return [];
    const nodes = new Map(gateways.map(({ node }) => [node.id, node]));
    return [...byGateway]
      .flatMap(([gateway, services]) => {
        const node = nodes.get(gateway);
        const hasAnother = node && !node.refused && node.parameters.addressing !== 'service';
        const isObsolete = !cluster.Gateway.has(gateway) || hasAnother;
        return isObsolete ? services.map(({ metadata: { namespace, name } }) => `${namespace}/${name}`) : [];
      })
      .sort();
  }
}
