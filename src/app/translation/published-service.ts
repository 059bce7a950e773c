import type { ClusterSnapshot } from '../../control-plane/apis/cluster-snapshot.js';
import type { PublishedAddresses } from '../../control-plane/graph/addresses/gateway-address.js';
import type { PublishedPorts } from '../../control-plane/graph/addresses/address-outcome.js';
import { serviceAddresses } from '../../control-plane/graph/addresses/service-addresses.js';

interface PublishedService {
  readonly publishedAddresses: PublishedAddresses;
  readonly publishedPorts?: PublishedPorts;
}

/** Where clients reach the Gateways of mode `shared`: addresses and ports of the Service that the configuration names. */
export function publishedService(
  { Service }: ClusterSnapshot,
  published: { readonly namespace: string; readonly name: string } | undefined,
): PublishedService {
  if (!published) return { publishedAddresses: undefined };
  const id = `${published.namespace}/${published.name}`;
  const service = Service.get(id);
  if (!service) return { publishedAddresses: [] };
  return {
    publishedAddresses: serviceAddresses(service),
    publishedPorts: {
      service: id,
      ports: service.spec.ports.map(({ protocol, port }) => `${port}/${protocol}`),
    },
  };
}
