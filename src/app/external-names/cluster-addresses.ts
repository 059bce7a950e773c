import type { EndpointSlice } from '../../control-plane/apis/core/endpoint-slice.js';
import type { Service } from '../../control-plane/apis/core/service.js';
import { formatIp, parseIp } from '../../shared/formats/network/ip-range.js';

const MANAGED_BY = 'endpointslice.kubernetes.io/managed-by';
const POD_SLICES = 'endpointslice-controller.k8s.io';

/** The namespace of each known cluster IP and pod address, by {@link canonicalAddress}. */
export function clusterAddresses(
  services: Iterable<Service>,
  slices: Iterable<EndpointSlice>,
): ReadonlyMap<string, ReadonlySet<string>> {
  const owners = new Map<string, Set<string>>();
  const add = (address: string, namespace: string): void => {
    const key = canonicalAddress(address);
    owners.set(key, (owners.get(key) ?? new Set<string>()).add(namespace));
  };
  for (const { metadata, spec } of services)
    for (const address of spec.clusterIPs ?? [spec.clusterIP ?? '']) add(address, metadata.namespace);
  // A slice that a user wrote lists addresses outside of the cluster, which belong to no namespace.
  for (const { metadata, endpoints } of slices)
    if (metadata.labels?.[MANAGED_BY] === POD_SLICES)
      for (const address of endpoints.flatMap(({ addresses }) => addresses)) add(address, metadata.namespace);
  return owners;
}

/** One spelling for each address. A connection to `::ffff:a.b.c.d` goes to `a.b.c.d` (RFC 4291 section 2.5.5.2). */
export function canonicalAddress(address: string): string {
  const ip = address.includes(':') ? parseIp(address.split('%', 1)[0] ?? '') : undefined;
  if (!ip) return address;
  return formatIp(ip.value >> 32n === 0xffffn ? { version: 4, value: ip.value & 0xffff_ffffn } : ip);
}
