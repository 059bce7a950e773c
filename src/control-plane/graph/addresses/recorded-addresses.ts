/** Decides how long the record of hostnames keeps a pool address for its Gateway or Ingress class. */
import { parseNamespacedName } from '../../../shared/formats/object-keys.js';
import type { ClusterSnapshot } from '../../apis/cluster-snapshot.js';
import { GATEWAY_NAMESPACE, shownName } from '../../apis/ingress/implied-names.js';
import type { HostRecord } from '../conflicts/host-record.js';
import type { GatewayNode } from '../nodes/gateway-node.js';

/**
 * The recorded addresses that no other Gateway may get, by owner. Only the owner's deletion or its own choice of another
 * address releases one. A missing pool, class or Ingress does not, because clients still connect to the address.
 */
export function reservedAddresses(
  record: HostRecord,
  gateways: readonly GatewayNode[],
  cluster: ClusterSnapshot,
): ReadonlyMap<string, readonly string[]> {
  if (record.poolAddresses.size === 0) return record.poolAddresses;
  const nodes = new Map(gateways.map((node) => [node.id, node]));
  return new Map(
    [...record.poolAddresses].filter(([id]) => {
      const node = nodes.get(id);
      return node ? !releasesReservation(node) : record.isRestored || mayReturn(id, cluster, record.unread);
    }),
  );
}

/** Whether the Gateway has left mode `pool`, or names each of its addresses. */
function releasesReservation({ refused, parameters, requestedAddresses }: GatewayNode): boolean {
  if (refused) return false;
  if (parameters.addressing !== 'pool') return true;
  // Named addresses need no reservation, which would keep two Gateways from swapping theirs.
  return requestedAddresses.length > 0 && requestedAddresses.every(({ value = '' }) => value !== '');
}

/** Whether an owner that is not in the graph may still exist: its class or Ingresses are missing, or it cannot be read. */
function mayReturn(id: string, cluster: ClusterSnapshot, unread: readonly string[]): boolean {
  const { namespace, name } = parseNamespacedName(id);
  if (namespace === GATEWAY_NAMESPACE) return unread.length > 0 || cluster.IngressClass.has(shownName(name));
  const gateway = cluster.Gateway.get(id);
  return gateway ? !cluster.GatewayClass.has(gateway.spec.gatewayClassName) : unread.includes(namespace);
}
