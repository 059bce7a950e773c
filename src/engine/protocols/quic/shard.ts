import { loadKoffi } from '../../transport/load-koffi.js';
import { toAlpnList } from '../../transport/tls/alpn.js';
import { atTurnEnd, type TurnEndTask } from '../../transport/turn-end.js';
import type { DatagramQueues, Send } from './datagram-queues.js';
import type { Handshakes } from './handshakes.js';
import type { QuicLibrary } from './library.js';
import { OpenSslConnection } from './openssl-connection.js';

const NO_VALIDATION = 2;
const DO_NOT_BLOCK = 1;
/** OpenSSL reads this many datagrams each time it processes events. */
const READ_BATCH = 32;

/** What a shard needs of its endpoint. */
export interface ShardHost {
  readonly library: QuicLibrary;
  readonly queues: DatagramQueues;
  readonly handshakes: Handshakes;
  readonly alpn: readonly string[];
  readonly choose: NonNullable<Handshakes['choose']>;
  readonly send: Send;
  /** The connection had activity and is still open. Must not throw. */
  serve(connection: OpenSslConnection): void;
  /** The connection has been freed. Must not throw. */
  forget(connection: OpenSslConnection): void;
}

/**
 * One listener object of OpenSSL with its connections. OpenSSL visits every connection of a listener whenever it processes
 * events, so an endpoint spreads its clients over many.
 */
export class Shard implements TurnEndTask {
  readonly #host: ShardHost;
  readonly #input: number;
  readonly #output: number;
  readonly #connections = new Set<OpenSslConnection>();
  #listener: number;
  #active = new Set<OpenSslConnection>();
  #unread = 0;
  #isScheduled = false;
  #timer: NodeJS.Timeout | undefined;
  #timerDueAt = Infinity;

  /** @param validates new clients must prove their address with a Retry (RFC 9000 section 8.1.2). */
  constructor(host: ShardHost, validates: boolean) {
    const { openssl, q } = host.library;
    this.#host = host;
    this.#listener = q.SSL_new_listener(host.handshakes.context, validates ? 0 : NO_VALIDATION);
    if (this.#listener === 0) throw openssl.failure('QUIC listener');
    this.#input = host.queues.create();
    this.#output = host.queues.create();
    openssl.c.SSL_set_bio(this.#listener, this.#input, this.#output);
    q.SSL_set_blocking_mode(this.#listener, 0);
    if (q.SSL_listen(this.#listener) !== 1) throw openssl.failure('QUIC listener');
  }

  /** For a datagram that cannot open a connection. It is processed at the end of the turn. */
  receive(datagram: Buffer, from: Buffer): void {
    this.#host.queues.put(this.#input, datagram, from);
    if (++this.#unread === READ_BATCH) this.#processEvents();
  }

  /** Like `receive`, but at once. Returns whether the datagram was a new and authentic one of the connection `ssl`. */
  receiveChecked(datagram: Buffer, from: Buffer, ssl: number): boolean {
    if (this.#unread > 0) this.#processEvents();
    this.#host.queues.put(this.#input, datagram, from);
    this.#schedule();
    return receivesFrame(this.#host.library, ssl, () => {
      this.#processEvents();
    });
  }

  /**
   * For a datagram that may open a connection. It is processed at once, because OpenSSL does not say where a connection
   * came from: it came with this datagram.
   */
  receiveInitial(
    datagram: Buffer,
    from: Buffer,
    opened: (connection: OpenSslConnection, ssl: number) => void,
  ): void {
    const { library, queues } = this.#host;
    queues.put(this.#input, datagram, from);
    this.#processEvents();
    while (library.q.SSL_get_accept_connection_queue_len(this.#listener) > 0) {
      const ssl = library.q.SSL_accept_connection(this.#listener, DO_NOT_BLOCK);
      if (ssl === 0) break;
      const connection = new OpenSslConnection(library, ssl, this.#wake);
      this.#connections.add(connection);
      opened(connection, ssl);
    }
    this.#flush();
  }

  readonly #wake = (connection: OpenSslConnection): void => {
    this.#active.add(connection);
    this.#schedule();
  };

  atTurnEnd(): void {
    if (this.#listener === 0) return;
    if (this.#unread > 0) this.#processEvents();
    const active = this.#active;
    const over: OpenSslConnection[] = [];
    this.#active = new Set();
    for (const connection of active) {
      if (!connection.isOver) this.#host.serve(connection);
      else if (this.#connections.delete(connection)) over.push(connection);
    }
    this.#end(over);
    this.#isScheduled = false;
    // Not within this turn: a connection that keeps waking itself must not starve the sockets.
    if (this.#active.size > 0) setImmediate(this.#schedule);
    this.#armTimer();
  }

  /** Ends its connections at once. */
  close(): void {
    this.#end([...this.#connections]);
    this.#connections.clear();
    clearTimeout(this.#timer);
    this.#host.library.openssl.c.SSL_free(this.#listener);
    this.#listener = 0;
  }

  readonly #schedule = (): void => {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    atTurnEnd(this);
  };

  /** Sends what all connections have written, then frees these. */
  #end(connections: readonly OpenSslConnection[]): void {
    this.#prepareHandshakes();
    for (const connection of connections) connection.shutDown();
    this.#processEvents();
    this.#flush();
    for (const connection of connections) {
      connection.free();
      this.#host.forget(connection);
    }
  }

  #prepareHandshakes(): void {
    const { library, handshakes, alpn, choose } = this.#host;
    library.openssl.protocols = toAlpnList(alpn);
    handshakes.choose = choose;
  }

  #processEvents(): void {
    this.#prepareHandshakes();
    this.#unread = 0;
    this.#host.library.q.SSL_handle_events(this.#listener);
    // Node shares the thread's error queue.
    this.#host.library.openssl.c.ERR_clear_error();
  }

  #flush(): void {
    this.#host.queues.take(this.#output, this.#host.send);
  }

  /** A timer that is too early costs one needless round, so it is only ever moved forward. */
  #armTimer(): void {
    const { q, scratch } = this.#host.library;
    scratch.set(2, 0);
    const isKnown = q.SSL_get_event_timeout(this.#listener, scratch.address, scratch.address + 16) === 1;
    if (!isKnown || scratch.get(2) !== 0 || this.#connections.size === 0) return;
    const ms = Math.max(Math.ceil(scratch.get(0) * 1000 + scratch.get(1) / 1000), 1);
    const dueAt = performance.now() + ms;
    if (dueAt + 1 >= this.#timerDueAt) return;
    clearTimeout(this.#timer);
    this.#timerDueAt = dueAt;
    this.#timer = setTimeout(this.#onTimer, ms).unref();
  }

  readonly #onTimer = (): void => {
    this.#timerDueAt = Infinity;
    this.#schedule();
  };
}

/** Content types of OpenSSL's message callback from this one on are frames: `SSL3_RT_QUIC_FRAME_FULL`. */
const FIRST_FRAME_TYPE = 0x202;

let frames = 0;
let callback: bigint | undefined;

function onMessage(isWritten: number, _version: number, type: number): void {
  if (isWritten === 0 && type >= FIRST_FRAME_TYPE) frames++;
}

/**
 * Returns whether the connection `ssl` has received a frame during `process`. OpenSSL reads frames only from packets that it
 * could decrypt and has not seen before, so a forged or repeated packet has none.
 */
function receivesFrame({ q }: QuicLibrary, ssl: number, process: () => void): boolean {
  const koffi = loadKoffi();
  callback ??= koffi.register(onMessage, koffi.pointer(koffi.proto('void', ['int', 'int', 'int'])));
  const before = frames;
  q.SSL_set_msg_callback(ssl, callback);
  process();
  q.SSL_set_msg_callback(ssl, 0);
  return frames > before;
}
