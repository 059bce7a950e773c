import { constants } from 'node:os';
import {
  SEND_QUEUE_BYTES,
  type DatagramHandler,
  type DatagramPeer,
  type DatagramSocket,
} from '../datagrams/datagram-socket.js';
import { ListenError, toSystemError } from '../transport-faults.js';
import type { TransportError } from '../transport.js';
import { isUnspecified } from '../unspecified-address.js';
import { decodePacketInfo, encodePacketInfo } from './packet-info.js';
import { EPOLLIN, type Reactor, type Watcher } from './reactor.js';
import { ReadAllowance } from './read-allowance.js';
import { ADDRESS_BYTES, decodeAddress, encodeAddress } from './socket-addresses.js';
import { boundSocket, connectedSocket } from './sockets.js';
import { CONTROL_BYTES, SOCK_DGRAM, WOULD_BLOCK } from './system-calls.js';

const readBuffer = Buffer.allocUnsafeSlow(64 * 1024);
const sender = Buffer.alloc(ADDRESS_BYTES);
const packetInfo = Buffer.alloc(CONTROL_BYTES);
const encoded = new WeakMap<
  DatagramPeer,
  { readonly to: Buffer | undefined; readonly from: Buffer | undefined }
>();

/** A UDP socket of the epoll transport. The only queue is the kernel's. */
export class EpollDatagramSocket implements DatagramSocket, Watcher {
  serial = 0;
  readonly #reactor: Reactor;
  readonly #handler: DatagramHandler;
  readonly #allowance = new ReadAllowance();
  #fd = -1;
  #canSegment = true;
  #learnsLocalAddress = false;
  #segmentSize = 0;
  #peer: DatagramPeer | undefined = undefined;

  constructor(reactor: Reactor, handler: DatagramHandler) {
    this.#reactor = reactor;
    this.#handler = handler;
  }

  bind(local: DatagramPeer, reusePort: boolean): Promise<void> {
    const fault = this.#attach(boundSocket(this.#reactor, SOCK_DGRAM, local, reusePort));
    if (fault === undefined) {
      const option = local.address.includes(':') ? 'IPV6_RECVPKTINFO' : 'IP_PKTINFO';
      this.#learnsLocalAddress =
        isUnspecified(local.address) && this.#reactor.system.setOption(this.#fd, option, 1) === 0;
      return Promise.resolve();
    }
    return Promise.reject(
      new ListenError(fault.code, `bind ${local.address} port ${local.port}: ${fault.message}`),
    );
  }

  connect({ address, port }: DatagramPeer): TransportError | undefined {
    this.#peer = { address, port };
    return this.#attach(connectedSocket(this.#reactor, SOCK_DGRAM, this.#peer));
  }

  send(datagram: Buffer): boolean {
    const status = this.#reactor.system.send(this.#fd, datagram);
    return status >= 0 || status === WOULD_BLOCK || status === -constants.errno.ENOBUFS;
  }

  sendTo(datagram: Buffer, peer: DatagramPeer): void {
    if (this.#segmentSize > 0 && datagram.length > this.#segmentSize) this.#setSegmentSize(0);
    this.#sendTo(datagram, peer);
  }

  sendSegments(bytes: Buffer, size: number, peer: DatagramPeer): boolean {
    if (!this.#canSegment || (size !== this.#segmentSize && !this.#setSegmentSize(size))) return false;
    const status = this.#sendTo(bytes, peer);
    // The network device cannot compute checksums. Such a socket would refuse single datagrams too.
    if (status === -constants.errno.EIO) this.#canSegment = !this.#setSegmentSize(0);
    return status >= 0 || status === WOULD_BLOCK;
  }

  reserveReceiveQueue(bytes: number): void {
    this.#reactor.system.setOption(this.#fd, 'SO_RCVBUF', bytes);
  }

  #setSegmentSize(size: number): boolean {
    const isSet = this.#reactor.system.setOption(this.#fd, 'UDP_SEGMENT', size) === 0;
    if (isSet) this.#segmentSize = size;
    else this.#canSegment = false;
    return isSet;
  }

  #sendTo(bytes: Buffer, peer: DatagramPeer): number {
    const { system } = this.#reactor;
    let route = encoded.get(peer);
    if (!route) {
      const from = peer.localAddress === undefined ? undefined : encodePacketInfo(system, peer.localAddress);
      encoded.set(peer, (route = { to: encodeAddress(system, peer), from }));
    }
    if (!route.to) return 0;
    if (route.from) {
      const status = system.sendMessage(this.#fd, bytes, route.to, route.from);
      if (status >= 0 || status === WOULD_BLOCK) return status;
      // A broadcast or multicast address cannot be a source.
    }
    return system.sendTo(this.#fd, bytes, route.to);
  }

  close(): Promise<void> {
    this.#reactor.close(this.#fd);
    this.#fd = -1;
    return Promise.resolve();
  }

  onEvents(): void {
    const { system } = this.#reactor;
    const peer = this.#peer;
    const allowed = this.#allowance.take(this.#reactor.round);
    for (let reads = 0; reads < allowed && this.#fd >= 0; reads++) {
      const length = peer ? system.receive(this.#fd, readBuffer) : this.#receiveFrom();
      if (length < 0) {
        if (length === WOULD_BLOCK) this.#allowance.emptied(reads);
        else this.#handler.onFault(toSystemError(length));
        return;
      }
      this.#handler.onDatagram(readBuffer.subarray(0, length), peer ?? this.#sender());
    }
  }

  #receiveFrom(): number {
    const { system } = this.#reactor;
    return this.#learnsLocalAddress
      ? system.receiveMessage(this.#fd, readBuffer, sender, packetInfo)
      : system.receiveFrom(this.#fd, readBuffer, sender);
  }

  #sender(): DatagramPeer {
    const { system } = this.#reactor;
    const peer = decodeAddress(system, sender);
    if (!this.#learnsLocalAddress) return peer;
    return { address: peer.address, port: peer.port, localAddress: decodePacketInfo(system, packetInfo) };
  }

  #attach(fd: number): TransportError | undefined {
    const reactor = this.#reactor;
    const status =
      fd < 0
        ? fd
        : reactor.system.setOption(fd, 'SO_SNDBUF', SEND_QUEUE_BYTES) || reactor.watch(fd, this, EPOLLIN);
    if (status !== 0) {
      reactor.close(fd);
      return toSystemError(status);
    }
    this.#fd = fd;
    return undefined;
  }
}
