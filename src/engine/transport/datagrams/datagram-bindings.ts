import { binding, functionOf, numberOf, recordOf, requireMethods } from '../native-modules.js';
import type { DatagramHandler, DatagramPeer } from './datagram-socket.js';

/** Numbers that are returned are 0 or a negative errno, unless it says otherwise. */
export interface UdpHandle {
  /** Ours: set before any callback can come. */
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
  /** Held until the kernel has them. */
  datagrams?: readonly Buffer[];
}

export interface UdpBindings {
  readonly UDP: new () => UdpHandle;
  readonly SendWrap: new () => SendRequest;
  readonly reusePortFlag: number;
}

const METHODS = ['bind', 'bind6', 'connect', 'connect6', 'recvStart', 'send', 'send6', 'getSendQueueSize'];

let loaded: UdpBindings | undefined;

/** The bindings, or an error that names what is missing on this Node. Loaded once for each thread. */
export function loadUdpBindings(): UdpBindings {
  loaded ??= findUdpBindings();
  return loaded;
}

function findUdpBindings(): UdpBindings {
  const udp = binding(Reflect.get(process, 'binding'), 'udp_wrap');
  const UDP = functionOf(udp, 'UDP');
  requireMethods(UDP, METHODS);
  const bindings = {
    UDP,
    SendWrap: functionOf(udp, 'SendWrap'),
    reusePortFlag: numberOf(recordOf(udp, 'constants'), 'UV_UDP_REUSEPORT'),
  };
  // Node does not describe these objects: names were checked above.
  return bindings as unknown as UdpBindings;
}
