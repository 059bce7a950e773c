import type { Wire } from '../wire.js';
import { loadUdpBindings } from './datagram-bindings.js';
import type { DatagramHandler, DatagramSocket } from './datagram-socket.js';
import { HandleDatagramSocket } from './handle-datagram-socket.js';
import { NetDatagramSocket } from './net-datagram-socket.js';

/** A UDP socket, made as this wire makes its connections. */
export function createDatagramSocket({ name }: Pick<Wire, 'name'>, handler: DatagramHandler): DatagramSocket {
  return name === 'handle'
    ? new HandleDatagramSocket(loadUdpBindings(), handler)
    : new NetDatagramSocket(handler);
}
