import { randomInt } from 'node:crypto';
import type { CauseId } from '../../../shared/causes/causes.js';
import { reportCause } from '../../../shared/causes/report-cause.js';
import { memoryBudget } from '../../../shared/util/memory-budget.js';
import { revocationRefusal } from '../../transport/client-verification.js';
import type {
  DatagramHandler,
  DatagramPeer,
  DatagramSocket,
} from '../../transport/datagrams/datagram-socket.js';
import { decodeAddress, encodeAddress } from '../../transport/epoll/socket-addresses.js';
import { loadSystemCalls } from '../../transport/epoll/system-calls.js';
import type { Transport } from '../../transport/transport.js';
import { DATAGRAM_BYTES, DatagramQueues, MAX_RECEIVED_BYTES } from './datagram-queues.js';
import { evictIdle, evictUnread } from './give-way.js';
import { HandshakeTime } from './handshake-time.js';
import { loadHandshakes, type QuicTls } from './handshakes.js';
import { loadQuic } from './library.js';
import { CONNECTION_BYTES, type OpenSslConnection } from './openssl-connection.js';
import { announcedIdOf, destinationIdOf, hasToken, mayOpenConnection } from './packet-headers.js';
import type { QuicHandler } from './quic.js';
import { Shard, type ShardHost } from './shard.js';
import { MARK, roomBelow } from './quic-memory.js';

const SHARDS = 64;
/** With this many unfinished handshakes, new clients must validate their address first. */
export const VALIDATE_FROM = 32;
const VALIDATE_FOR_MS = 5_000;
const MAX_HANDSHAKES = 512;
const MAX_CONNECTIONS = 4096;
/** With more connections, idle ones are closed. */
const EVICT_FROM = 3584;
/** Browsers and quic-go give up after this time themselves. */
const HANDSHAKE_MS = 10_000;
/** The user may have to select a certificate. */
const CLIENT_CERTIFICATE_HANDSHAKE_MS = 60_000;
const RECEIVE_QUEUE_BYTES = 4 * 1024 * 1024;
const CLOCK_MS = 500;
/** Application error codes are the protocol's. This one only ends connections that it never saw, or that failed in it. */
const NO_CODE = 0;

/** What is served on an endpoint. `T` is what a server name selects. */
export interface QuicService<T extends QuicTls> {
  /** `Listener.key`. */
  readonly listener: string;
  readonly alpn: readonly string[];
  /** If it is longer than the time for a handshake, it replaces that. */
  readonly readHeaderTimeoutMs: number;
  /** Whether there is room for another connection. */
  admits(): boolean;
  /** Returns undefined to refuse the handshake. */
  select(serverName: string): T | undefined;
  serve(connection: OpenSslConnection, peer: DatagramPeer, selected: T): QuicHandler;
  /** A datagram of an unknown connection, which another worker may have. It is valid during the call. */
  onStray(datagram: Buffer, from: DatagramPeer): void;
  onOpened(): void;
  onRefused(): void;
  onClosed(wasSecure: boolean): void;
  onFault(error: unknown): void;
}

/** A client address with at least one connection. */
interface Client {
  /** Where the handshakes came from. */
  readonly peer: DatagramPeer;
  /**
   * OpenSSL knows only this address, encoded as `address`. It has another port than `peer` if a client that has left that
   * port is still known by it.
   */
  readonly alias: DatagramPeer;
  readonly address: Buffer;
  /** It has another port than `peer` after a NAT has changed that. */
  replyTo: DatagramPeer;
  readonly shard: Shard;
  readonly connections: Set<Accepted>;
}

interface Accepted {
  readonly connection: OpenSslConnection;
  readonly client: Client;
  readonly ssl: number;
  /** Its connection ID, from our first packet on. */
  id: number | undefined;
  /** Its datagrams come through another worker. That way is slow, so the client is soon asked to reconnect. */
  isPassed: boolean;
}

/**
 * The QUIC server on one UDP socket. Handshakes are found by the client's address, and later packets by their connection ID.
 * OpenSSL does not support migration, so the endpoint itself follows a client whose port has changed.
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
  /** By `peer`, until the client leaves that port. */
  readonly #clients = new Map<string, Client>();
  readonly #byAlias = new Map<string, Client>();
  readonly #connections = new Map<OpenSslConnection, Accepted>();
  readonly #byId = new Map<number, Accepted>();
  /** By connection object, from the ClientHello on. */
  readonly #selected = new Map<number, T>();
  readonly #handshakeTime = new HandshakeTime();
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

  /** The number of connections that have requests. */
  get busy(): number {
    return [...this.#connections.keys()].filter(({ handler }) => handler && handler.idleSince === undefined)
      .length;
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

  /** For each connection, a function that drains it unless OpenSSL has freed it by then. */
  deferredDrains(): (() => void)[] {
    return [...this.#connections.keys()].map((connection) => () => {
      if (!this.isClosed && this.#connections.has(connection)) connection.handler?.drain();
    });
  }

  close(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    clearInterval(this.#clock);
    for (const shard of this.#shards.values()) shard.close();
    void this.#socket.close();
  }

  onDatagram(datagram: Buffer, from: DatagramPeer): void {
    const isLong = mayOpenConnection(datagram);
    if (!isLong && this.#deliver(datagram, from)) return;
    const client = this.#clients.get(keyOf(from));
    if (isLong) this.#onInitial(datagram, from, client);
    else {
      client?.shard.receive(datagram, client.address);
      if (datagram.length <= MAX_RECEIVED_BYTES) this.#service.onStray(datagram, from);
    }
    if (client) for (const { connection } of client.connections) connection.onDatagram(datagram.length);
  }

  /** For a datagram that another worker has received. */
  onPassedDatagram(datagram: Buffer, from: DatagramPeer): void {
    const accepted = this.#deliver(datagram, from);
    if (accepted && isSamePeer(accepted.client.replyTo, from)) accepted.isPassed = true;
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
    const client = this.#find(decoded);
    if (client && mayOpenConnection(bytes)) this.#learnId(client, announcedIdOf(bytes));
    // The socket remembers the encoded form of a peer by its identity.
    const peer = client?.replyTo ?? decoded;
    if (bytes.length === size) this.#socket.sendTo(bytes, peer);
    else if (!this.#socket.sendSegments?.(bytes, size, peer))
      for (let at = 0; at < bytes.length; at += size)
        this.#socket.sendTo(bytes.subarray(at, at + size), peer);
  };

  serve(connection: OpenSslConnection): void {
    try {
      if (!connection.handler && connection.isSecure) this.#onSecure(connection);
      const hasGrown = connection.handler !== undefined && connection.serve(connection.handler);
      if (hasGrown && roomBelow(MARK.unread) < 0) evictUnread(this.#connections.keys(), performance.now());
    } catch (error) {
      this.onFault(error);
      this.#close(connection, 'quic-internal-error');
    }
  }

  forget(connection: OpenSslConnection): void {
    const accepted = this.#connections.get(connection);
    if (!accepted) return;
    const { client, ssl, id } = accepted;
    if (connection.failure) this.#report(connection.failure, client.peer);
    this.#connections.delete(connection);
    this.#selected.delete(ssl);
    if (id !== undefined) this.#byId.delete(id);
    client.connections.delete(accepted);
    this.#dropIfUnused(client);
    if (!connection.handler) this.#unfinished--;
    this.#service.onClosed(connection.handler !== undefined);
    try {
      connection.handler?.onClose();
    } catch (error) {
      this.onFault(error);
    }
  }

  /** Passes a datagram with a short header to its connection, and returns that. */
  #deliver(datagram: Buffer, from: DatagramPeer): Accepted | undefined {
    const accepted = this.#byId.get(destinationIdOf(datagram) ?? -1);
    if (!accepted) return undefined;
    const { client, connection, ssl } = accepted;
    if (from.address !== client.peer.address) {
      // RFC 9000 section 9: the new path would have to be validated, which OpenSSL cannot do, and closing is not allowed.
      this.#report('quic-address-changed', client.peer);
      return accepted;
    }
    if (from.port === client.replyTo.port) client.shard.receive(datagram, client.address);
    else if (client.shard.receiveChecked(datagram, client.address, ssl)) this.#follow(client, from);
    else return accepted;
    connection.onDatagram(datagram.length);
    return accepted;
  }

  #follow(client: Client, to: DatagramPeer): void {
    client.replyTo = to;
    this.#leavePort(client);
  }

  #leavePort(client: Client): void {
    const key = keyOf(client.peer);
    if (this.#clients.get(key) === client) this.#clients.delete(key);
  }

  #dropIfUnused(client: Client): void {
    if (client.connections.size > 0) return;
    this.#recent = undefined;
    this.#leavePort(client);
    this.#byAlias.delete(keyOf(client.alias));
  }

  #learnId(client: Client, id: number | undefined): void {
    if (id === undefined || this.#byId.has(id)) return;
    const accepted = [...client.connections].findLast((each) => each.id === undefined);
    if (!accepted) return;
    accepted.id = id;
    this.#byId.set(id, accepted);
  }

  /** Datagrams leave in bursts for one client. */
  #find(alias: DatagramPeer): Client | undefined {
    const recent = this.#recent;
    if (recent && isSamePeer(recent.alias, alias)) return recent;
    return (this.#recent = this.#byAlias.get(keyOf(alias)));
  }

  #onInitial(datagram: Buffer, peer: DatagramPeer, known: Client | undefined): void {
    // RFC 9000 section 14.1: a smaller one opens nothing, and might cause a response larger than itself.
    if (!known && (datagram.length < DATAGRAM_BYTES || !this.isAccepting)) return;
    if (!known && !this.#admits(peer)) return;
    const client = known ?? this.#createClient(peer, this.#isUnderLoad() || hasToken(datagram));
    if (!client) return;
    // A Retry has no connection, and must leave from the address that was asked too.
    this.#byAlias.set(keyOf(client.alias), client);
    const startedAt = performance.now();
    client.shard.receiveInitial(datagram, client.address, (connection, ssl) => {
      const isWelcome = !known || (this.isAccepting && this.#admits(peer));
      const accepted = { connection, client, ssl, id: undefined, isPassed: false };
      this.#clients.set(keyOf(peer), client);
      client.connections.add(accepted);
      this.#connections.set(connection, accepted);
      this.#unfinished++;
      this.#service.onOpened();
      if (isWelcome) connection.wake();
      else connection.close(NO_CODE);
    });
    this.#handshakeTime.charge(startedAt, performance.now());
    this.#dropIfUnused(client);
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
  #admits(peer: DatagramPeer): boolean {
    const limit = this.#reachedLimit();
    if (limit === undefined) return true;
    this.#service.onRefused();
    this.#report('quic-connection-refused', peer, limit);
    return false;
  }

  #reachedLimit(): string | undefined {
    if (this.size >= MAX_CONNECTIONS) return 'too many connections';
    if (this.#unfinished >= MAX_HANDSHAKES) return 'too many handshakes';
    if (this.#handshakeTime.isUsedUp(performance.now())) return 'handshakes take too much time';
    if (!this.#service.admits()) return 'connections_limit';
    if (roomBelow(MARK.growth) >= CONNECTION_BYTES) return undefined;
    memoryBudget.countRefusal('http3');
    return 'memory budget';
  }

  /** The shard depends on the address alone, so the token of a Retry returns to the shard that can read it. */
  #createClient(peer: DatagramPeer, validates: boolean): Client | undefined {
    let alias = peer;
    while (this.#byAlias.has(keyOf(alias)))
      alias = { address: peer.address, port: (alias.port % 65_535) + 1 };
    const address = encodeAddress(this.#system, alias);
    if (!address) return undefined;
    const hash = address.reduce((sum, byte) => Math.imul(sum ^ byte, 0x01000193), this.#seed);
    const index = ((hash >>> 16) % SHARDS) + (validates ? SHARDS : 0);
    const shard = this.#shards.get(index) ?? new Shard(this, validates);
    this.#shards.set(index, shard);
    return { peer, alias, address, replyTo: peer, shard, connections: new Set() };
  }

  #onSecure(connection: OpenSslConnection): void {
    const accepted = this.#connections.get(connection);
    const selected = accepted && this.#selected.get(accepted.ssl);
    const isVerified = selected?.clientCertificate !== 'require' || connection.isClientVerified;
    const refusal = revocationRefusal(connection, selected?.clientValidation);
    if (!selected || !isVerified || refusal !== undefined) {
      this.#close(connection, 'quic-handshake-failed', refusal);
      return;
    }
    connection.handler = this.#service.serve(connection, accepted.client.peer, selected);
    this.#unfinished--;
    if (!this.isAccepting) connection.handler.drain();
  }

  #close(connection: OpenSslConnection, cause: CauseId, detail?: string): void {
    if (!connection.isClosing) this.#report(cause, this.#connections.get(connection)?.client.peer, detail);
    connection.close(NO_CODE);
  }

  #report(cause: CauseId, peer: DatagramPeer | undefined, detail?: string): void {
    reportCause(cause, { listener: this.#service.listener, remoteAddress: peer?.address }, detail);
  }

  #handshakeMs(ssl: number): number {
    const mayPrompt = (this.#selected.get(ssl)?.clientCertificate ?? 'none') !== 'none';
    return Math.max(
      mayPrompt ? CLIENT_CERTIFICATE_HANDSHAKE_MS : HANDSHAKE_MS,
      this.#service.readHeaderTimeoutMs,
    );
  }

  readonly #onClock = (): void => {
    const now = performance.now();
    for (const { connection, ssl, isPassed } of this.#connections.values()) {
      // OpenSSL times a connection out without notice, whenever it processes events. The shard frees it once it is woken.
      if (connection.isOver) {
        connection.wake();
        continue;
      }
      if (isPassed) connection.handler?.drain('quic-port-changed');
      connection.received.onClock(now);
      if (connection.handler) connection.handler.onClock(now);
      else if (now - connection.createdAt > this.#handshakeMs(ssl))
        this.#close(connection, 'quic-handshake-timeout');
    }
    const excessBytes = Math.max(-roomBelow(MARK.idle), (this.size - EVICT_FROM) * CONNECTION_BYTES);
    if (excessBytes > 0) {
      evictIdle(this.#connections.keys(), excessBytes, now);
      evictUnread(this.#connections.keys(), now);
    }
    if (!this.isAccepting && this.size === 0) this.close();
  };
}

function isSamePeer(a: DatagramPeer, b: DatagramPeer): boolean {
  return a.port === b.port && a.address === b.address;
}

function keyOf({ address, port }: DatagramPeer): string {
  return `${address} ${port}`;
}
