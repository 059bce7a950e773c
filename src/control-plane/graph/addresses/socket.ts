import type { ListenerNode } from '../nodes/listener-node.js';
import type { AddressOutcome } from './address-outcome.js';

/** One address and port that a listener is bound to. */
export interface BoundSocket {
  /** The key of the listener in the configuration, such as `tcp/127.0.0.1:80`. */
  readonly key: string;
  readonly address: string;
  readonly port: number;
}

/** The port that clients connect to, in the notation of Services: `80/TCP`. */
export function portKeyOf({ protocol, port }: Pick<ListenerNode, 'protocol' | 'port'>): string {
  return `${port}/${protocol === 'udp' ? 'UDP' : 'TCP'}`;
}

/** One socket for each address of its Gateway. Empty while the port maps to no pod port. */
export function socketsOf(
  listener: ListenerNode,
  { bind, podPorts }: AddressOutcome,
): readonly BoundSocket[] {
  const port = podPorts ? podPorts[portKeyOf(listener)] : listener.port;
  if (port === undefined) return [];
  const transport = listener.protocol === 'udp' ? 'udp' : 'tcp';
  return bind.map((address) => ({
    key: `${transport}/${address.includes(':') ? `[${address}]` : address}:${port}`,
    address,
    port,
  }));
}

export function socketKeysOf(listener: ListenerNode, address: AddressOutcome): readonly string[] {
  return socketsOf(listener, address).map(({ key }) => key);
}
