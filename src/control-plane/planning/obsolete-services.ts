import type { ClusterSnapshot } from '../apis/cluster-snapshot.js';
import { GATEWAY_NAMESPACE } from '../apis/ingress/implied-names.js';
import { type ObjectRef, objectRefOf } from '../apis/object-ref.js';
import type { PublishedPorts } from '../graph/addresses/address-outcome.js';
import { AddressServiceIndex, gatewayOfService } from '../graph/addresses/address-services.js';
import type { Graph } from '../graph/graph.js';
import type { ObsoleteService } from './status-plan.js';

/**
 * Finds the Services of this installation that no longer seem to provide the address of a Gateway. While a Gateway
 * cannot be evaluated because its class is missing or invalid, its Service stays, because a released load balancer
 * address cannot be recovered.
 */
export class ObsoleteServices {
  readonly #index = new AddressServiceIndex();

  /** Sorted. */
  find(
    { gateways }: Pick<Graph, 'gateways'>,
    cluster: Pick<ClusterSnapshot, 'Gateway' | 'GatewayClass' | 'Service'>,
    ports: PublishedPorts | undefined,
  ): readonly ObsoleteService[] {
    const published = ports && cluster.Service.get(ports.service);
    const services = this.#index.beside(published, cluster.Service);
    if (!published || services.length === 0) return [];
    const nodes = new Map(gateways.map(({ node }) => [node.id, node]));
    return services.flatMap((service): ObsoleteService[] => {
      const id = gatewayOfService(service, published);
      if (id === undefined) return [];
      const obsolete = { service: objectRefOf('Service', service), owner: ownerOf(id) };
      const [gateway, node] = [cluster.Gateway.get(id), nodes.get(id)];
      if (!gateway) return [obsolete];
      // A Gateway without a node has a class that is missing or belongs to another controller.
      const hasAnother = node
        ? !node.refused && node.parameters.addressing !== 'service'
        : cluster.GatewayClass.has(gateway.spec.gatewayClassName);
      const { uid = '', generation = 0 } = gateway.metadata;
      return hasAnother ? [{ ...obsolete, unneededBy: { uid, generation } }] : [];
    });
  }
}

/** The Gateway of Ingresses stands for their class. */
function ownerOf(gateway: string): Omit<ObjectRef, 'uid'> {
  const [namespace = '', name = ''] = gateway.split('/');
  return namespace === GATEWAY_NAMESPACE
    ? { kind: 'IngressClass', namespace: '', name }
    : { kind: 'Gateway', namespace, name };
}
