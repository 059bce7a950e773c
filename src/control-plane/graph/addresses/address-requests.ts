import { atField, type Message } from '../../../shared/causes/problem-message.js';
import type { Gateway, GatewayAddress } from '../../apis/gateway/gateway.js';
import { describeUnsupported, narrowingFields } from '../nodes/unsupported-fields.js';

/** The entries of `spec.addresses`, grouped by how they are satisfied (GEP-5093). */
export interface AddressRequests {
  /** The entries that the addressing mode of the class must satisfy. */
  readonly requestedAddresses: readonly GatewayAddress[];
  /** The entries with `routability: Cluster`, which a ClusterIP satisfies. */
  readonly clusterAddresses: readonly GatewayAddress[];
  /** One message for each entry that is not supported. */
  readonly unsupportedAddresses: readonly Message[];
}

export const CLUSTER_SCOPE = 'Cluster';
/** Reserved for the conformance suite; it guarantees nothing. */
export const SENTINEL_SCOPE = 'testing.x-k8s.io/sentinel';

export function addressRequestsOf(gateway: Gateway): AddressRequests {
  const entries = (gateway.spec.addresses ?? []).map((address, index) => {
    const field = `spec.addresses[${index}]`;
    const fault = findFault(address, narrowingFields(gateway, field));
    return { address, problem: fault === undefined ? undefined : atField(field, fault) };
  });
  const usable = entries.flatMap(({ address, problem }) => (problem === undefined ? [address] : []));
  return {
    requestedAddresses: usable.filter(({ routability }) => routability !== CLUSTER_SCOPE),
    clusterAddresses: usable.filter(({ routability }) => routability === CLUSTER_SCOPE),
    unsupportedAddresses: entries.flatMap(({ problem }) => problem ?? []),
  };
}

function findFault(
  { type, routability = '' }: GatewayAddress,
  unknown: readonly string[],
): Message | undefined {
  if (unknown.length > 0) return describeUnsupported(unknown);
  if (routability === CLUSTER_SCOPE)
    return type === 'IPAddress' ? undefined : 'routability Cluster needs type IPAddress';
  return routability === '' || routability === SENTINEL_SCOPE
    ? undefined
    : `routability "${routability}" is not supported`;
}

/** Whether the Gateway requests only ClusterIPs, so that no external address may route to it. */
export function isClusterInternal({ requestedAddresses, clusterAddresses }: AddressRequests): boolean {
  return clusterAddresses.length > 0 && requestedAddresses.length === 0;
}

/** False if every entry is unsupported: a default address would be reachable for more clients than the author meant. */
export function wantsAddress({
  requestedAddresses,
  clusterAddresses,
  unsupportedAddresses,
}: AddressRequests): boolean {
  return unsupportedAddresses.length === 0 || requestedAddresses.length + clusterAddresses.length > 0;
}
