import type { HandledConnection } from '../handled-connection.js';
import type { OpenSsl } from '../openssl/library.js';
import { CHUNK_BYTES, type RecordQueues } from '../openssl/record-queues.js';
import type { ServerSession } from '../openssl/server-session.js';
import { HANDSHAKE_CUT } from '../transport-faults.js';
import {
  FAILED,
  PENDING,
  WRITTEN,
  type ConnectionHandler,
  type PeerCertificate,
  type TlsSession,
  type TransportError,
  type WriteOutcome,
} from '../transport.js';
import { EpollStream } from './epoll-stream.js';
import type { Reactor, Watcher } from './reactor.js';

/** Records up to this length are copied when they have to be queued. Longer records keep their buffer. */
const COPIED_BYTES = 4096;
/**
 * The maximum number of OpenSSL's own responses that are queued for a peer that triggers them and does not
 * read.
 */
const MAX_UNREAD_ALERTS = 32;
const UNREAD_ALERTS: TransportError = {
  code: 'ERR_SSL_TOO_MANY_ALERTS',
  message: 'the peer does not read its alerts',
};
const NOTHING = Buffer.alloc(0);

/** The resources that the TLS streams of a transport share. */
export interface SecuredServices {
  readonly reactor: Reactor;
  readonly openssl: OpenSsl;
  readonly queues: RecordQueues;
  /** The buffer that TLS records are read into. */
  readonly readBuffer: Buffer;
}

/** The TCP socket underneath TLS. */
class RecordStream extends EpollStream {
  protected settled(): void {
    // The connection was accepted, so this is never called.
  }
}

/** The TLS layer. It acts as the handler of the socket, and reads and writes on behalf of the connection's handler. */
export class SecuredStream implements ConnectionHandler, Watcher {
  serial = 0;
  readonly socket: EpollStream;
  readonly #owner: HandledConnection;
  readonly #session: ServerSession;
  readonly #reactor: Reactor;
  readonly #queues: RecordQueues;
  #buffer: Buffer | undefined = undefined;
  #isWanted = false;
  /** Records that were read from the socket while the handler was paused. */
  #held: Buffer = NOTHING;
  #hasPeerEnded = false;
  /** Plaintext that waits for the handshake or for the socket to drain. */
  #queue: Buffer[] | undefined = undefined;
  #isBlocked = false;
  #unreadAlerts = 0;
  #owesDrain = false;
  #isEnding = false;
  #isShut = false;
  /** The connection closes without waiting for the peer to close. */
  #isClosing = false;
  #isClosed = false;
  #error: TransportError | undefined = undefined;

  constructor(
    owner: HandledConnection,
    session: ServerSession,
    { reactor, queues, readBuffer }: SecuredServices,
  ) {
    this.#owner = owner;
    this.#session = session;
    this.#reactor = reactor;
    this.#queues = queues;
    this.socket = new RecordStream(reactor, this);
    this.socket.readInto(readBuffer);
  }

  /** Called once the socket is attached. */
  start(received: Buffer): void {
    this.#take(received, 0, received.length);
  }

  get alpn(): string {
    return this.#session.alpn;
  }

  peerCertificate(): PeerCertificate | undefined {
    return this.#isClosed ? undefined : this.#session.peerCertificate();
  }

  tlsSession(): TlsSession | undefined {
    return this.#isClosed ? undefined : this.#session.describe();
  }

  // — reading —

  readInto(buffer: Buffer): void {
    if (buffer.length === 0) return;
    const isFirst = this.#buffer === undefined;
    this.#buffer = buffer;
    if (isFirst) this.#followHandler();
  }

  resume(): void {
    if (this.#isWanted) return;
    this.#isWanted = true;
    this.#followHandler();
  }

  pause(): void {
    this.#isWanted = false;
    this.#followHandler();
  }

  onRead(buffer: Buffer, length: number): void {
    this.#take(buffer, 0, length);
  }

  onLent(buffer: Buffer, start: number, end: number): boolean {
    this.#take(buffer, start, end);
    return true;
  }

  /** Delivers the buffered records after the handler has resumed. */
  onEvents(): void {
    if (this.#holdsSomething()) this.#take(this.#held, 0, this.#held.length);
  }

  onEnd(): void {
    if (this.#session.isSecure) this.#peerEnded();
    else this.fail(HANDSHAKE_CUT);
  }

  #take(bytes: Buffer, start: number, end: number): void {
    const session = this.#session;
    let at = session.isSecure || start === end ? start : this.#accept(bytes, start, end);
    while (this.#mayRead() && this.#buffer !== undefined) {
      if (session.hasEnded) this.#peerEnded();
      else if (at < end || session.hasClearText) at = this.#decrypt(bytes, at, end, this.#buffer);
      else break;
    }
    if (at === end) this.#held = NOTHING;
    else this.#held = bytes === this.#held ? bytes.subarray(at) : Buffer.from(bytes.subarray(at, end));
    this.#followHandler();
  }

  #accept(bytes: Buffer, start: number, end: number): number {
    const session = this.#session;
    session.accept(bytes, start, end);
    this.#sendOutput();
    if (session.hasEnded) this.fail(HANDSHAKE_CUT);
    if (this.#isClosed || !session.isSecure) return end;
    this.#owner.notify('onSecure');
    this.#drain();
    return session.unusedFrom;
  }

  #decrypt(bytes: Buffer, start: number, end: number, buffer: Buffer): number {
    const session = this.#session;
    const length = session.decrypt(bytes, start, end, buffer);
    if (session.outputBytes > 0 && this.#isBlocked && ++this.#unreadAlerts > MAX_UNREAD_ALERTS)
      this.fail(UNREAD_ALERTS);
    this.#sendOutput();
    if (length > 0 && !this.#isClosed) this.#owner.received(buffer, length);
    return session.unusedFrom;
  }

  #mayRead(): boolean {
    return this.#isWanted && this.#session.isSecure && !this.#hasPeerEnded && !this.#isClosed;
  }

  #holdsSomething(): boolean {
    return this.#held.length > 0 || this.#session.hasClearText || this.#session.hasEnded;
  }

  /**
   * The handshake reads even if the handler is paused. Afterwards, buffered data comes before data in the
   * socket.
   */
  #followHandler(): void {
    const isWanted = this.#mayRead() && this.#buffer !== undefined;
    if (!this.#session.isSecure || (isWanted && !this.#holdsSomething())) {
      this.socket.resume();
      return;
    }
    this.socket.pause();
    if (isWanted) this.#reactor.defer(this);
  }

  #peerEnded(): void {
    this.#hasPeerEnded = true;
    this.#owner.notify('onEnd');
    if (this.#isShut) this.socket.close();
  }

  // — writing —

  write(bytes: Buffer, more?: Buffer): WriteOutcome {
    if (this.#isClosed || this.#isEnding) return FAILED;
    if (more === undefined && bytes.length <= CHUNK_BYTES && this.#queue === undefined && this.#mayWrite()) {
      this.#session.encrypt(bytes);
      this.#sendOutput();
    } else {
      (this.#queue ??= []).push(bytes);
      if (more !== undefined) this.#queue.push(more);
      this.#sendQueue();
    }
    return this.#outcome();
  }

  onDrain(): void {
    this.#isBlocked = false;
    this.#unreadAlerts = 0;
    this.#drain();
  }

  #mayWrite(): boolean {
    return this.#session.isSecure && !this.#isBlocked && !this.#isClosed;
  }

  #outcome(): WriteOutcome {
    if (this.#isClosed) return FAILED;
    if (this.#mayWrite()) return WRITTEN;
    this.#owesDrain = true;
    return PENDING;
  }

  /** Encrypts at most one chunk more than the socket accepts. */
  #sendQueue(): void {
    while (this.#queue !== undefined && this.#mayWrite()) {
      this.#session.encryptSome(this.#queue);
      if (this.#queue.length === 0) this.#queue = undefined;
      this.#sendOutput();
    }
  }

  /** Runs after each call to the session, so that an alert is sent before the connection fails. */
  #sendOutput(): void {
    const { outputBytes: length, error } = this.#session;
    const { output } = this.#queues;
    if (length > 0 && !this.socket.writeCopy(output, 0, length)) {
      const records = output.subarray(0, length);
      const outcome = this.socket.write(length <= COPIED_BYTES ? Buffer.from(records) : records);
      if (outcome === FAILED) this.#isClosed = true;
      if (outcome === PENDING) this.#isBlocked = true;
      if (outcome === PENDING && length > COPIED_BYTES) this.#queues.giveAway();
    }
    if (error !== undefined) this.fail(error);
  }

  #drain(): void {
    this.#sendQueue();
    if (this.#owesDrain && this.#mayWrite()) {
      this.#owesDrain = false;
      this.#owner.notify('onDrain');
    }
    this.#shutWhenIdle();
  }

  // — ends —

  end(): void {
    this.#isEnding = true;
    this.#shutWhenIdle();
  }

  close(): void {
    this.#isClosing = true;
    this.end();
  }

  destroy(): void {
    this.#isClosed = true;
    this.socket.destroy();
  }

  reset(): void {
    this.#isClosed = true;
    this.socket.reset();
  }

  fail(error: TransportError): void {
    if (!this.#isClosed) this.#error = error;
    this.destroy();
  }

  onClose(error: TransportError | undefined): void {
    this.#isClosed = true;
    this.#queue = undefined;
    this.#session.free();
    this.#owner.notifyClose(this.#error ?? error);
  }

  onConnect(): void {
    // The connection was accepted, so this is never called.
  }

  onSecure(): void {
    // The socket has no TLS of its own.
  }

  #shutWhenIdle(): void {
    if (!this.#isEnding || this.#isClosed || !this.#session.isSecure || this.#queue !== undefined) return;
    if (!this.#isShut) {
      this.#isShut = true;
      this.#session.sendCloseAlert();
      this.#sendOutput();
    }
    if (this.#isClosing || this.#hasPeerEnded) this.socket.close();
    else this.socket.end();
  }
}
