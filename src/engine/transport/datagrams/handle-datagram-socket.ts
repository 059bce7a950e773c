import { isIPv6 } from 'node:net';
import { ListenError, toSystemError, toTransportError } from '../transport-faults.js';
import type { TransportError } from '../transport.js';
import type { SendRequest, UdpBindings, UdpHandle } from './datagram-bindings.js';
import {
  SEND_QUEUE_BYTES,
  type DatagramHandler,
  type DatagramPeer,
  type DatagramSocket,
} from './datagram-socket.js';

/**
 * Wraps a libuv UDP handle. It emits no events, and allocates no object for a datagram that the kernel accepts at once.
 */
export class HandleDatagramSocket implements DatagramSocket {
  readonly handler: DatagramHandler;
  isClosed = false;
  readonly #bindings: UdpBindings;
  readonly #handle: UdpHandle;
  /** The request object for the next datagram. Datagrams that are queued in libuv keep their own. */
  #request: SendRequest;
  #datagrams: Buffer[] = [];
  /** Some datagrams may still be queued in libuv. */
  #isBehind = false;
  #isIPv6 = false;

  constructor(bindings: UdpBindings, handler: DatagramHandler) {
    this.handler = handler;
    this.#bindings = bindings;
    this.#handle = new bindings.UDP();
    this.#handle.socket = this;
    this.#handle.onmessage = onMessage;
    this.#handle.onerror = onError;
    this.#request = new bindings.SendWrap();
  }

  async bind({ address, port }: DatagramPeer, reusePort: boolean): Promise<void> {
    const flags = reusePort ? this.#bindings.reusePortFlag : 0;
    this.#isIPv6 = isIPv6(address);
    const status =
      (this.#isIPv6 ? this.#handle.bind6(address, port, flags) : this.#handle.bind(address, port, flags)) ||
      this.#handle.recvStart();
    if (status === 0) return;
    await this.close();
    const { code, message } = toSystemError(status);
    throw new ListenError(code, `bind ${address} port ${String(port)}: ${message}`);
  }

  connect({ address, port }: DatagramPeer): TransportError | undefined {
    const status = isIPv6(address)
      ? this.#handle.connect6(address, port)
      : this.#handle.connect(address, port);
    const fault = status || this.#handle.recvStart();
    return fault === 0 ? undefined : toSystemError(fault);
  }

  send(datagram: Buffer): boolean {
    if (this.isClosed || !this.#hasRoom()) return !this.isClosed;
    const datagrams = this.#toSend(datagram);
    return this.#sent(this.#handle.send(this.#request, datagrams, 1, false));
  }

  sendTo(datagram: Buffer, { address, port }: DatagramPeer): void {
    if (this.isClosed || !this.#hasRoom()) return;
    const datagrams = this.#toSend(datagram);
    this.#sent(
      this.#isIPv6
        ? this.#handle.send6(this.#request, datagrams, 1, port, address, false)
        : this.#handle.send(this.#request, datagrams, 1, port, address, false),
    );
  }

  close(): Promise<void> {
    if (this.isClosed) return Promise.resolve();
    this.isClosed = true;
    return new Promise((resolve) => {
      this.#handle.close(resolve);
    });
  }

  #hasRoom(): boolean {
    if (!this.#isBehind) return true;
    const size = this.#handle.getSendQueueSize();
    this.#isBehind = size > 0;
    return size < SEND_QUEUE_BYTES;
  }

  #toSend(datagram: Buffer): readonly Buffer[] {
    this.#datagrams[0] = datagram;
    return this.#datagrams;
  }

  /**
   * A positive status means that the kernel accepted the datagram, and a negative one is an error. 0 means that it is
   * queued, and libuv holds only a pointer to its bytes.
   */
  #sent(status: number): boolean {
    if (status !== 0) return status > 0;
    this.#isBehind = true;
    this.#request.datagrams = this.#datagrams;
    this.#request = new this.#bindings.SendWrap();
    this.#datagrams = [];
    return true;
  }
}

function onMessage(
  status: number,
  { socket }: UdpHandle,
  datagram: Buffer | undefined,
  from: DatagramPeer | undefined,
): void {
  if (socket.isClosed) return;
  if (datagram && from) socket.handler.onDatagram(datagram, from);
  else socket.handler.onFault(toSystemError(status));
}

function onError(_status: number, { socket }: UdpHandle, error: Error): void {
  if (!socket.isClosed) socket.handler.onFault(toTransportError(error));
}
