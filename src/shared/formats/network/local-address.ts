import { type IpAddress, type IpRange, parseIp, parseIpRange } from './ip-range.js';

/**
 * Addresses that lead to the gateway's own pod or to its node: loopback, unspecified (which Linux connects to loopback),
 * link-local (which holds the metadata service of most clouds), and the IPv6 address of the AWS metadata service.
 */
const LOCAL_NETWORKS = toRanges([
  '0.0.0.0/8',
  '127.0.0.0/8',
  '169.254.0.0/16',
  '::/127',
  'fe80::/10',
  'fd00:ec2::254',
]);

/** Whether an IP address is loopback or link-local, and in none of the `allowed` networks. False for a host name. */
export function isForbiddenLocalAddress(address: string, allowed: readonly string[]): boolean {
  const [withoutZone = ''] = address.split('%');
  const parsed = parseIp(withoutZone);
  if (!parsed) return false;
  const ip = unmapped(parsed);
  return isWithin(ip, LOCAL_NETWORKS) && !isWithin(ip, toRanges(allowed));
}

/** RFC 4291 section 2.5.5.2: a connection to `::ffff:a.b.c.d` goes to `a.b.c.d`. */
function unmapped(ip: IpAddress): IpAddress {
  return ip.version === 6 && ip.value >> 32n === 0xffffn
    ? { version: 4, value: ip.value & 0xffff_ffffn }
    : ip;
}

function toRanges(networks: readonly string[]): readonly IpRange[] {
  return networks.flatMap((network) => parseIpRange(network) ?? []);
}

function isWithin({ version, value }: IpAddress, ranges: readonly IpRange[]): boolean {
  return ranges.some((range) => range.version === version && range.first <= value && value <= range.last);
}
