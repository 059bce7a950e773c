import { lazy } from '../../../shared/util/lazy.js';
import { binding, functionOf, numberOf, recordOf, requireMethods } from '../native-modules.js';
import type { DatagramHandler, DatagramPeer } from './datagram-socket.js';

/** Methods that return a number return 0 or a negative errno, unless documented otherwise. */
export interface UdpHandle {
  /** A property that the gateway adds before any callback can run. */
  socket: { readonly handler: DatagramHandler; readonly isClosed: boolean };
  onmessage: (
    status: number,
    handle: UdpHandle,
    datagram: Buffer | undefined,
    from: DatagramPeer | undefined,
  ) => void;
  onerror: (status: number, handle: UdpHandle, error: Error) => void;
  bind(address: string, port: number, flags: number): number;
  bind6(address: string, port: number, flags: number): number;
  connect(address: string, port: number): number;
  connect6(address: string, port: number): number;
  recvStart(): number;
  /**
   * On a connected socket. Returns the number of bytes that the kernel accepted plus one, or 0 if the
   * datagram is queued.
   */
  send(request: SendRequest, datagrams: readonly Buffer[], count: number, notifies: false): number;
  /** On a bound socket. Returns the same as above. */
  send(
    request: SendRequest,
    datagrams: readonly Buffer[],
    count: number,
    port: number,
    address: string,
    notifies: false,
  ): number;
  send6(
    request: SendRequest,
    datagrams: readonly Buffer[],
    count: number,
    port: number,
    address: string,
    notifies: false,
  ): number;
  getSendQueueSize(): number;
  close(closed: () => void): void;
}

export interface SendRequest {
  /** Referenced until the kernel has accepted the datagrams. */
  datagrams?: readonly Buffer[];
}

export interface UdpBindings {
  readonly UDP: new () => UdpHandle;
  readonly SendWrap: new () => SendRequest;
  readonly reusePortFlag: number;
}

const METHODS = ['bind', 'bind6', 'connect', 'connect6', 'recvStart', 'send', 'send6', 'getSendQueueSize'];

/** Returns the bindings, or throws an error that names what this Node version lacks. Loaded once per thread. */
export const loadUdpBindings = lazy(findUdpBindings);

function findUdpBindings(): UdpBindings {
  const udp = binding(Reflect.get(process, 'binding'), 'udp_wrap');
  const UDP = functionOf(udp, 'UDP');
  requireMethods(UDP, METHODS);
  const bindings = {
    UDP,
    SendWrap: functionOf(udp, 'SendWrap'),
    reusePortFlag: numberOf(recordOf(udp, 'constants'), 'UV_UDP_REUSEPORT'),
  };
  // Node has no type declarations for these objects. Their names were checked above.
  return bindings as unknown as UdpBindings;
}
