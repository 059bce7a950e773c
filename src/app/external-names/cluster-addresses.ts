import type { ReferenceGrant } from '../../control-plane/apis/gateway/reference-grant.js';
import { type EndpointSlice, SERVICE_NAME_LABEL } from '../../control-plane/apis/core/endpoint-slice.js';
import type { Service } from '../../control-plane/apis/core/service.js';
import { GATEWAY_EXPERIMENTAL_GROUP, TRICKSTER_GROUP } from '../../control-plane/apis/groups.js';
import { isPermitted } from '../../control-plane/graph/references/reference-grant.js';
import type { GrantQuery } from '../../engine/transport/address-grants.js';
import { canonicalAddress } from '../../shared/formats/network/name-resolver.js';

const MANAGED_BY = 'endpointslice.kubernetes.io/managed-by';
const POD_SLICES = 'endpointslice-controller.k8s.io';

/** What a Service claims for its namespace. */
export interface AddressClaim {
  readonly namespace: string;
  readonly service: string;
  /** Absent: all. An endpoint claims only its listed ports, because a pod on the host network has its node's address. */
  readonly ports?: readonly number[] | undefined;
}

/** Visits each cluster IP and pod address in its canonical form. */
export function forEachClusterAddress(
  services: Iterable<Service>,
  slices: Iterable<EndpointSlice>,
  visit: (address: string, claim: AddressClaim) => void,
): void {
  const visitAll = (addresses: readonly string[], claim: AddressClaim): void => {
    for (const address of addresses)
      visit(address.includes(':') ? canonicalAddress(address) : address, claim);
  };
  for (const { metadata, spec } of services)
    visitAll(spec.clusterIPs ?? [spec.clusterIP ?? ''], {
      namespace: metadata.namespace,
      service: metadata.name,
    });
  for (const { metadata, endpoints, ports } of slices) {
    const { namespace, labels = {} } = metadata;
    const numbers = ports.flatMap(({ port }) => port ?? []);
    // Clients can use any port of a Service that lists none, or that has an entry without a number.
    const claim = {
      namespace,
      service: labels[SERVICE_NAME_LABEL] ?? '',
      ...(numbers.length > 0 && numbers.length === ports.length && { ports: numbers }),
    };
    for (const { addresses, targetRef } of endpoints)
      // A slice that a user wrote can list addresses outside of the cluster, which belong to no namespace.
      if (labels[MANAGED_BY] === POD_SLICES || targetRef) visitAll(addresses, claim);
  }
}

export interface AddressOwners {
  readonly Service: ReadonlyMap<string, Service>;
  readonly EndpointSlice: ReadonlyMap<string, EndpointSlice>;
  readonly ReferenceGrant: ReadonlyMap<string, ReferenceGrant>;
}

/** Returns the addresses at which a Service claims the port, unless the referrer may use one of their Services. */
export function findUngranted(
  { referrer: { kind, namespace: own, service: named }, addresses, port }: GrantQuery,
  cluster: AddressOwners,
  sharedServices: readonly string[],
): readonly string[] {
  const from = {
    group: kind === 'XBackend' ? GATEWAY_EXPERIMENTAL_GROUP : TRICKSTER_GROUP,
    kind,
    namespace: own,
  };
  const grants = [...cluster.ReferenceGrant.values()];
  const claimed = new Set<string>();
  const granted = new Set<string>();
  forEachClusterAddress(
    cluster.Service.values(),
    cluster.EndpointSlice.values(),
    (address, { namespace, service: name, ports = [port] }) => {
      if (!addresses.includes(address) || granted.has(address)) return;
      const key = `${namespace}/${name}`;
      const isShared = kind !== 'XBackend' && sharedServices.includes(key);
      if (
        key === named ||
        isShared ||
        isPermitted(from, { group: '', kind: 'Service', namespace, name }, grants)
      )
        granted.add(address);
      else if (ports.includes(port)) claimed.add(address);
    },
  );
  return addresses.filter((address) => claimed.has(address) && !granted.has(address));
}
