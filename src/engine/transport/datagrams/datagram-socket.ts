import type { TransportError } from '../transport-error.js';

/** One end of datagrams. */
export interface DatagramPeer {
  readonly address: string;
  readonly port: number;
}

export interface DatagramHandler {
  /** The bytes are valid during the call, and may be given to any socket of the same transport to be sent. */
  onDatagram(datagram: Buffer, from: DatagramPeer): void;
  /** The system reports an error, for example that the peer's port is closed. */
  onFault(fault: TransportError): void;
}

/**
 * A UDP socket, which is either bound or connected. What the system has no room for is dropped, as a full queue anywhere on
 * the way would drop it.
 */
export interface DatagramSocket {
  /** Rejects with the code of the system. `reusePort`: several threads bind the same port. */
  bind(local: DatagramPeer, reusePort: boolean): Promise<void>;
  /**
   * Connects the socket, so that it receives datagrams only from this peer and learns if the peer's port is
   * closed. Returns the error if the peer is unreachable.
   */
  connect(peer: DatagramPeer): TransportError | undefined;
  /** To the peer that it is connected to. False: the system says that it cannot be reached. */
  send(datagram: Buffer): boolean;
  /** Whether the peer can be reached does not matter. */
  sendTo(datagram: Buffer, peer: DatagramPeer): void;
  /** Sends `bytes` as datagrams of `size` bytes, with one system call. False: the system cannot, and nothing was sent. */
  sendSegments?(bytes: Buffer, size: number, peer: DatagramPeer): boolean;
  /** Asks for a receive queue of this size. The system may grant less. */
  reserveReceiveQueue?(bytes: number): void;
  /** Resolves when the port is free. No call of the handler follows. */
  close(): Promise<void>;
}

/** Most bytes that wait to be sent. */
export const SEND_QUEUE_BYTES = 1024 * 1024;
