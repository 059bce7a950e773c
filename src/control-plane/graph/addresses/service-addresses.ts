import type { Service } from '../../apis/core/index.js';
import { parseIp } from '../../../shared/formats/network/ip-range.js';
import type { StatusAddress } from './address-outcome.js';

/** Where clients outside of the cluster reach a Service. */
export function serviceAddresses(service: Service): readonly StatusAddress[] {
  return addressesOf(service)
    .filter((value) => value !== '' && value !== 'None')
    .map((value) => ({ type: parseIp(value) ? 'IPAddress' : 'Hostname', value }));
}

/**
 * The addresses of its load balancer, or else its external IPs, or else its cluster IPs if no load balancer
 * is expected.
 */
function addressesOf({ spec, status }: Service): readonly string[] {
  const ingress = (status?.loadBalancer?.ingress ?? []).flatMap(({ ip, hostname }) => ip ?? hostname ?? []);
  if (ingress.length > 0) return ingress;
  const { type, externalIPs = [] } = spec;
  if (externalIPs.length > 0 || type === 'LoadBalancer') return externalIPs;
  return spec.clusterIPs ?? [spec.clusterIP ?? ''];
}
