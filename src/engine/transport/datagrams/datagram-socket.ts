import type { TransportError } from '../transport-error.js';

/** The address of a datagram's sender or receiver. */
export interface DatagramPeer {
  readonly address: string;
  readonly port: number;
  /**
   * The address that the peer sent to, which is also the source of replies. Only the epoll transport knows it, and only a
   * socket that is bound to all addresses needs it.
   */
  readonly localAddress?: string | undefined;
}

export interface DatagramHandler {
  /** The bytes are valid during the call, and may be given to any socket of the same transport to be sent. */
  onDatagram(datagram: Buffer, from: DatagramPeer): void;
  /** The system reports an error, for example that the peer's port is closed. */
  onFault(fault: TransportError): void;
}

/**
 * A UDP socket, which is either bound or connected. Datagrams that do not fit in the system's queue are dropped, as
 * they would be by any full queue in the network.
 */
export interface DatagramSocket {
  /** Rejects with the system's error code. `reusePort` lets several threads bind the same port. */
  bind(local: DatagramPeer, reusePort: boolean): Promise<void>;
  /**
   * Connects the socket, so that it receives datagrams only from this peer and learns if the peer's port is
   * closed. Returns the error if the peer is unreachable.
   */
  connect(peer: DatagramPeer): TransportError | undefined;
  /** Sends to the connected peer. Returns false if the system reports that the peer is unreachable. */
  send(datagram: Buffer): boolean;
  /** Sends to a peer, and ignores whether it is reachable. */
  sendTo(datagram: Buffer, peer: DatagramPeer): void;
  /**
   * Sends `bytes` as datagrams of `size` bytes in one system call. Returns false, and sends nothing, if this is
   * unsupported.
   */
  sendSegments?(bytes: Buffer, size: number, peer: DatagramPeer): boolean;
  /** Requests a receive queue of this size. The system may grant less. */
  reserveReceiveQueue?(bytes: number): void;
  /** Resolves when the port is free. The handler is not called afterwards. */
  close(): Promise<void>;
}

/** The maximum number of bytes queued for sending. */
export const SEND_QUEUE_BYTES = 1024 * 1024;
