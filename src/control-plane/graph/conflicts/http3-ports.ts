import type { Condition } from '../../apis/meta.js';
import type { AddressOutcome } from '../addresses/address-outcome.js';
import { portKeyOf } from '../addresses/socket.js';
import { http3Conditions } from '../conditions/http3.js';
import type { GatewayNode } from '../nodes/gateway-node.js';
import type { ListenerNode } from '../nodes/listener-node.js';
import type { ListenerResolution } from './resolve-listeners.js';

/** Keys of the HTTPS listeners whose UDP port belongs to a UDP listener, which always wins: HTTP/3 has TCP to fall back to. */
export function findHttp3Conflicts({
  gateways,
  listenerSets,
  joined,
  verdicts,
}: ListenerResolution): ReadonlySet<string> {
  const hasUdp = ({ listeners }: Pick<GatewayNode, 'listeners'>): boolean =>
    listeners.some(({ protocol }) => protocol === 'udp');
  if (!gateways.some(hasUdp) && !listenerSets.some(hasUdp)) return new Set();
  const owners = [
    ...gateways.filter(({ refused }) => !refused),
    ...listenerSets.filter(({ id }) => joined.has(id)),
  ];
  const listeners = owners
    .flatMap((owner) => owner.listeners)
    .filter(({ key, servable }) => servable && !verdicts.has(key));
  const shared = new Set(
    gateways.filter(({ parameters }) => parameters.addressing === 'shared').map(({ id }) => id),
  );
  const socketOf = ({ gateway, port }: ListenerNode): string =>
    `${shared.has(gateway) ? '' : gateway}:${port}`;
  const taken = new Set(listeners.filter(({ protocol }) => protocol === 'udp').map(socketOf));
  return new Set(listeners.filter((one) => one.tls?.http3 && taken.has(socketOf(one))).map(({ key }) => key));
}

/** HTTP/3 is offered only where clients reach the UDP port. */
export function resolveHttp3(
  { key, port, tls }: ListenerNode,
  { reachable, podPorts, service }: AddressOutcome,
  conflicts: ReadonlySet<string>,
): Condition | undefined {
  if (tls?.http3?.status !== 'True') return tls?.http3;
  if (conflicts.has(key)) return http3Conditions.portInUse(port);
  const portKey = portKeyOf({ protocol: 'udp', port });
  if (reachable && !reachable.ports.includes(portKey))
    return http3Conditions.portNotPublished(port, reachable.service);
  if (service && podPorts?.[portKey] !== podPorts?.[portKeyOf({ protocol: 'tls', port })])
    return http3Conditions.portNotPublished(port, `${service.namespace}/${service.name}`);
  return tls.http3;
}
