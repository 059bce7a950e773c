import type { Service } from '../../apis/core/service.js';
import { gatewayConditions } from '../conditions/gateway.js';
import type { Libraries } from '../libraries.js';
import {
  type AddressRequests,
  CLUSTER_SCOPE,
  SENTINEL_SCOPE,
  isClusterInternal,
} from './address-requests.js';
import type { AddressOutcome, StatusAddress } from './address-outcome.js';

/**
 * Adds the entries with a routability to what the addressing mode has assigned (GEP-5093).
 * @param service the one that leads to the Gateway's listeners; its ClusterIPs satisfy `Cluster`
 */
export function withRoutability(
  requests: AddressRequests,
  outcome: AddressOutcome,
  service: Service | undefined,
  libraries: Libraries,
): AddressOutcome {
  const clusterIps = service ? clusterIpsOf(service) : [];
  const ordinary = isClusterInternal(requests) ? [] : scoped(outcome.addresses, requests, clusterIps);
  const free = new Set(clusterIps.filter((ip) => ordinary.every(({ value }) => value !== ip)));
  const addresses = [...ordinary];
  const unassigned = [...requests.unsupportedAddresses];
  // Entries with a value choose first.
  for (const { value = '' } of requests.clusterAddresses.toSorted(
    (a, b) => Number(!a.value) - Number(!b.value),
  )) {
    const found = [...free].find((ip) => value === '' || ip === libraries.canonicalAddress(value));
    if (found === undefined) unassigned.push(`spec.addresses: ${describeMissing(value)}`);
    else {
      free.delete(found);
      addresses.push({ type: 'IPAddress', value: found, routability: CLUSTER_SCOPE });
    }
  }
  if (unassigned.length === 0) return { ...outcome, addresses };
  const message = unassigned.join('; ');
  if (addresses.length > 0) return { ...outcome, addresses, unassigned: message };
  return {
    ...outcome,
    bind: [],
    addresses,
    problem: outcome.problem ?? gatewayConditions.addressNotAssigned(message),
  };
}

function describeMissing(value: string): string {
  return value === ''
    ? 'no ClusterIP is available for routability Cluster'
    : `${value} is not a ClusterIP of the Gateway's Service`;
}

function scoped(
  addresses: readonly StatusAddress[],
  { requestedAddresses }: AddressRequests,
  clusterIps: readonly string[],
): readonly StatusAddress[] {
  const sentinels = requestedAddresses.filter(({ routability }) => routability === SENTINEL_SCOPE);
  const unnamed = sentinels.filter(({ value = '' }) => value === '').length;
  return addresses.map((address, index) => {
    if (index < unnamed || sentinels.some(({ value }) => value === address.value))
      return { ...address, routability: SENTINEL_SCOPE };
    return clusterIps.includes(address.value) ? { ...address, routability: CLUSTER_SCOPE } : address;
  });
}

function clusterIpsOf({ spec }: Service): readonly string[] {
  return (spec.clusterIPs ?? [spec.clusterIP ?? '']).filter((ip) => ip !== '' && ip !== 'None');
}
