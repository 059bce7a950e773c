import { randomInt } from 'node:crypto';
import type { MemoryLease } from '../../../shared/util/memory-budget.js';
import type {
  DatagramHandler,
  DatagramPeer,
  DatagramSocket,
} from '../../transport/datagrams/datagram-socket.js';
import { decodeAddress, encodeAddress } from '../../transport/epoll/socket-addresses.js';
import { loadSystemCalls } from '../../transport/epoll/system-calls.js';
import type { Transport } from '../../transport/transport.js';
import { DATAGRAM_BYTES, DatagramQueues } from './datagram-queues.js';
import { loadHandshakes, type QuicTls } from './handshakes.js';
import { loadQuic } from './library.js';
import type { OpenSslConnection } from './openssl-connection.js';
import type { QuicHandler } from './quic.js';
import { Shard, type ShardHost } from './shard.js';
import { quicLease } from './quic-memory.js';

const SHARDS = 64;
/** With this many unfinished handshakes, new clients must validate their address first. */
export const VALIDATE_FROM = 32;
const VALIDATE_FOR_MS = 5_000;
const MAX_HANDSHAKES = 512;
const MAX_CONNECTIONS = 4096;
/** What OpenSSL holds for a connection, without its streams. */
const CONNECTION_BYTES = 128 * 1024;
const HANDSHAKE_TIMEOUT_MS = 10_000;
const RECEIVE_QUEUE_BYTES = 4 * 1024 * 1024;
const CLOCK_MS = 500;
/** Application error codes are the protocol's. This one only ends connections that it never saw, or that failed in it. */
const NO_CODE = 0;

/** What is served on an endpoint. `T` is what a server name selects. */
export interface QuicService<T extends QuicTls> {
  readonly alpn: readonly string[];
  /** Whether there is room for another connection. */
  admits(): boolean;
  /** Returns undefined to refuse the handshake. */
  select(serverName: string): T | undefined;
  serve(connection: OpenSslConnection, peer: DatagramPeer, selected: T): QuicHandler;
  onOpened(): void;
  onRefused(): void;
  onClosed(wasSecure: boolean): void;
  onFault(error: unknown): void;
}

/** A client address with at least one connection. */
interface Client {
  readonly peer: DatagramPeer;
  readonly address: Buffer;
  readonly shard: Shard;
  readonly connections: Set<OpenSslConnection>;
}

interface Accepted {
  readonly client: Client;
  readonly ssl: number;
  readonly memory: MemoryLease;
}

/**
 * The QUIC server on one UDP socket. Connections are found by the client's address: OpenSSL does not support migration, and
 * the kernel selects the worker by that address as well.
 */
export class QuicEndpoint<T extends QuicTls> implements DatagramHandler, ShardHost {
  readonly library = loadQuic();
  readonly handshakes = loadHandshakes();
  readonly queues = new DatagramQueues(this.library);
  readonly alpn: readonly string[];
  /** False: datagrams that would open a connection are dropped, and the socket closes with the last connection. */
  isAccepting = true;
  isClosed = false;
  readonly #system = loadSystemCalls();
  readonly #service: QuicService<T>;
  readonly #socket: DatagramSocket;
  readonly #seed = randomInt(2 ** 31);
  readonly #shards = new Map<number, Shard>();
  readonly #clients = new Map<string, Client>();
  readonly #connections = new Map<OpenSslConnection, Accepted>();
  /** By connection object, from the ClientHello on. */
  readonly #selected = new Map<number, T>();
  #recent: Client | undefined;
  #unfinished = 0;
  #validatesUntil = 0;
  #clock: NodeJS.Timeout | undefined;

  /** Throws where QUIC is unavailable. */
  constructor(transport: Transport, service: QuicService<T>) {
    if (transport.name !== 'epoll') throw new Error(`QUIC needs the epoll transport, not ${transport.name}`);
    this.alpn = service.alpn;
    this.#service = service;
    this.#socket = transport.createDatagramSocket(this);
  }

  get size(): number {
    return this.#connections.size;
  }

  async bind(local: DatagramPeer, reusePort: boolean): Promise<void> {
    await this.#socket.bind(local, reusePort);
    this.#socket.reserveReceiveQueue?.(RECEIVE_QUEUE_BYTES);
    this.#clock = setInterval(this.#onClock, CLOCK_MS).unref();
  }

  /** Gracefully closes the connections, or only those for which `isObsolete` holds. */
  drain(isObsolete: (selected: T) => boolean = () => true): void {
    for (const [connection, { ssl }] of this.#connections) {
      const selected = this.#selected.get(ssl);
      if (selected && isObsolete(selected)) connection.handler?.drain();
    }
  }

  close(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    clearInterval(this.#clock);
    for (const shard of this.#shards.values()) shard.close();
    void this.#socket.close();
  }

  onDatagram(datagram: Buffer, from: DatagramPeer): void {
    const client = this.#find(from);
    if (mayOpenConnection(datagram)) this.#onInitial(datagram, from, client);
    else client?.shard.receive(datagram, client.address);
    if (client) for (const connection of client.connections) connection.onDatagram(datagram.length);
  }

  onFault(fault: unknown): void {
    this.#service.onFault(fault);
  }

  readonly choose = (ssl: number, serverName: string): T | undefined => {
    const selected = this.#selected.get(ssl) ?? this.#service.select(serverName);
    if (selected) this.#selected.set(ssl, selected);
    return selected;
  };

  readonly send = (bytes: Buffer, size: number, address: Buffer): void => {
    const decoded = decodeAddress(this.#system, address);
    // The socket remembers the encoded form of a peer by its identity.
    const peer = this.#find(decoded)?.peer ?? decoded;
    if (bytes.length === size) this.#socket.sendTo(bytes, peer);
    else if (!this.#socket.sendSegments?.(bytes, size, peer))
      for (let at = 0; at < bytes.length; at += size)
        this.#socket.sendTo(bytes.subarray(at, at + size), peer);
  };

  serve(connection: OpenSslConnection): void {
    try {
      if (!connection.handler && connection.isSecure) this.#onSecure(connection);
      if (connection.handler) connection.serve(connection.handler);
    } catch (error) {
      this.onFault(error);
      connection.close(NO_CODE);
    }
  }

  forget(connection: OpenSslConnection): void {
    const accepted = this.#connections.get(connection);
    if (!accepted) return;
    const { client, ssl, memory } = accepted;
    this.#connections.delete(connection);
    this.#selected.delete(ssl);
    memory.release();
    client.connections.delete(connection);
    this.#recent = undefined;
    if (client.connections.size === 0) this.#clients.delete(keyOf(client.peer));
    if (!connection.handler) this.#unfinished--;
    this.#service.onClosed(connection.handler !== undefined);
    try {
      connection.handler?.onClose();
    } catch (error) {
      this.onFault(error);
    }
  }

  /** Datagrams come and go in bursts of one client. */
  #find(peer: DatagramPeer): Client | undefined {
    const recent = this.#recent;
    if (recent?.peer.port === peer.port && recent.peer.address === peer.address) return recent;
    return (this.#recent = this.#clients.get(keyOf(peer)));
  }

  #onInitial(datagram: Buffer, peer: DatagramPeer, known: Client | undefined): void {
    // RFC 9000 section 14.1: a smaller one opens nothing, and might cause a response larger than itself.
    if (!known && (datagram.length < DATAGRAM_BYTES || !this.isAccepting)) return;
    if (!known && !this.#hasRoom()) {
      this.#service.onRefused();
      return;
    }
    const client = known ?? this.#createClient(peer, this.#isUnderLoad() || hasToken(datagram));
    client?.shard.receiveInitial(datagram, client.address, (connection, ssl) => {
      const memory = quicLease();
      const isWelcome = !known || (this.isAccepting && this.#hasRoom());
      memory.force(CONNECTION_BYTES);
      this.#clients.set(keyOf(peer), client);
      client.connections.add(connection);
      this.#connections.set(connection, { client, ssl, memory });
      this.#unfinished++;
      this.#service.onOpened();
      if (isWelcome) connection.wake();
      else connection.close(NO_CODE);
    });
    // A datagram that opened nothing must not leave a choice behind for the next connection at that address.
    if (this.#selected.size > this.#connections.size) this.#dropStraySelections();
  }

  #dropStraySelections(): void {
    const open = new Set([...this.#connections.values()].map(({ ssl }) => ssl));
    for (const ssl of this.#selected.keys()) if (!open.has(ssl)) this.#selected.delete(ssl);
  }

  /** Stays true for a while: the datagrams of one ClientHello must reach the same shard. */
  #isUnderLoad(): boolean {
    const now = performance.now();
    if (this.#unfinished >= VALIDATE_FROM) this.#validatesUntil = now + VALIDATE_FOR_MS;
    return now < this.#validatesUntil;
  }

  /** Called before the handshake costs anything. */
  #hasRoom(): boolean {
    if (this.size >= MAX_CONNECTIONS || this.#unfinished >= MAX_HANDSHAKES || !this.#service.admits())
      return false;
    const memory = quicLease();
    const isAvailable = memory.grow(CONNECTION_BYTES);
    memory.release();
    return isAvailable;
  }

  /** The shard depends on the address alone, so the token of a Retry returns to the shard that can read it. */
  #createClient(peer: DatagramPeer, validates: boolean): Client | undefined {
    const address = encodeAddress(this.#system, peer);
    if (!address) return undefined;
    const hash = address.reduce((sum, byte) => Math.imul(sum ^ byte, 0x01000193), this.#seed);
    const index = ((hash >>> 16) % SHARDS) + (validates ? SHARDS : 0);
    const shard = this.#shards.get(index) ?? new Shard(this, validates);
    this.#shards.set(index, shard);
    return { peer, address, shard, connections: new Set() };
  }

  #onSecure(connection: OpenSslConnection): void {
    const accepted = this.#connections.get(connection);
    const selected = accepted && this.#selected.get(accepted.ssl);
    if (!selected || (selected.clientCertificate === 'require' && !connection.isClientVerified)) {
      connection.close(NO_CODE);
      return;
    }
    connection.handler = this.#service.serve(connection, accepted.client.peer, selected);
    this.#unfinished--;
    if (!this.isAccepting) connection.handler.drain();
  }

  readonly #onClock = (): void => {
    const now = performance.now();
    for (const connection of this.#connections.keys()) {
      if (connection.handler) connection.handler.onClock(now);
      else if (now - connection.createdAt > HANDSHAKE_TIMEOUT_MS) connection.close(NO_CODE);
    }
    if (!this.isAccepting && this.size === 0) this.close();
  };
}

function keyOf({ address, port }: DatagramPeer): string {
  return `${address} ${port}`;
}

/** Any long header (RFC 9000 section 17.2): the type bits mean something else in other versions. */
function mayOpenConnection(datagram: Buffer): boolean {
  return ((datagram[0] ?? 0) & 0x80) !== 0;
}

/** In an Initial packet, the length of the token follows the version and both connection IDs (RFC 9000 section 17.2.2). */
function hasToken(datagram: Buffer): boolean {
  const sourceAt = 6 + (datagram[5] ?? 0);
  const tokenAt = sourceAt + 1 + (datagram[sourceAt] ?? 0);
  const first = datagram[tokenAt] ?? 0;
  return (first & 0x3f) !== 0 || (first !== 0 && datagram[tokenAt + 1] !== 0);
}
