import { readPeerCertificate } from '../../transport/openssl/peer-certificate.js';
import type { PeerCertificate } from '../../transport/transport.js';
import type { QuicLibrary } from './library.js';
import { OpenSslStream, OpenStreams } from './openssl-stream.js';
import type { QuicConnection, QuicHandler, QuicStream } from './quic.js';

const NO_DEFAULT_STREAM = 0;
const ACCEPT_STREAMS = 1;
const EVENT_HANDLING = 6;
const EXPLICIT = 2;
const DO_NOT_BLOCK = 1;
/** `SSL_STREAM_FLAG_UNI | SSL_STREAM_FLAG_NO_BLOCK`. */
const UNIDIRECTIONAL = 3;
/** Rapid, without flushing streams, without blocking. */
const CLOSE_AT_ONCE = 7;
const CLOSE_INFO_BYTES = 32;

/** Owns one connection object of OpenSSL, and its streams. */
export class OpenSslConnection implements QuicConnection {
  readonly createdAt = performance.now();
  /** Set when the handshake has succeeded. */
  handler: QuicHandler | undefined = undefined;
  readonly #library: QuicLibrary;
  readonly #wake: (connection: OpenSslConnection) => void;
  readonly #streams = new OpenStreams();
  #ssl: number;
  #closeCode: number | undefined = undefined;
  #peer: PeerCertificate | undefined = undefined;

  constructor(library: QuicLibrary, ssl: number, wake: (connection: OpenSslConnection) => void) {
    const { q } = library;
    this.#library = library;
    this.#ssl = ssl;
    this.#wake = wake;
    q.SSL_set_default_stream_mode(ssl, NO_DEFAULT_STREAM);
    q.SSL_set_incoming_stream_policy(ssl, ACCEPT_STREAMS, 0);
    // Otherwise every read and write would process the timers and datagrams of the whole listener.
    q.SSL_set_value_uint(ssl, 0, EVENT_HANDLING, EXPLICIT);
  }

  get isSecure(): boolean {
    return this.#ssl !== 0 && this.#library.q.SSL_is_init_finished(this.#ssl) === 1;
  }

  get isClientVerified(): boolean {
    const { c } = this.#library.openssl;
    return c.SSL_get0_peer_certificate(this.#ssl) !== 0 && c.SSL_get_verify_result(this.#ssl) === 0;
  }

  /** Either side has closed it, or it has timed out. */
  get isOver(): boolean {
    const { q, scratch } = this.#library;
    if (this.#ssl === 0 || this.#closeCode !== undefined) return true;
    return q.SSL_get_conn_close_info(this.#ssl, scratch.address, CLOSE_INFO_BYTES) === 1;
  }

  peerCertificate(): PeerCertificate | undefined {
    if (this.#ssl !== 0) this.#peer ??= readPeerCertificate(this.#library.openssl, this.#ssl);
    return this.#peer;
  }

  onDatagram(length: number): void {
    this.#streams.received.onDatagram(length);
    this.wake();
  }

  /** Lets the handler read and write, unless the memory budget has no room for what has arrived. */
  serve(handler: QuicHandler): void {
    const { received } = this.#streams;
    if (!received.charge(this.#streams)) {
      handler.onOverload();
      return;
    }
    handler.onActivity();
    if (received.mayStall) handler.drain();
  }

  acceptStream(): QuicStream | undefined {
    return this.#ssl === 0
      ? undefined
      : this.#adopt(this.#library.q.SSL_accept_stream(this.#ssl, DO_NOT_BLOCK));
  }

  openUnidirectional(): QuicStream | undefined {
    return this.#ssl === 0
      ? undefined
      : this.#adopt(this.#library.q.SSL_new_stream(this.#ssl, UNIDIRECTIONAL));
  }

  wake(): void {
    if (this.#ssl !== 0) this.#wake(this);
  }

  close(code: number): void {
    this.#closeCode ??= code;
    this.wake();
  }

  /** Queues CONNECTION_CLOSE. The listener must process its events before `free`, or it is not sent. */
  shutDown(): void {
    const { q, scratch } = this.#library;
    scratch.set(0, this.#closeCode ?? 0);
    scratch.set(1, 0);
    q.SSL_shutdown_ex(this.#ssl, CLOSE_AT_ONCE, scratch.address, 16);
  }

  free(): void {
    for (const stream of this.#streams) stream.free();
    this.#streams.received.release();
    this.#library.openssl.c.SSL_free(this.#ssl);
    this.#ssl = 0;
  }

  #adopt(ssl: number): QuicStream | undefined {
    return ssl === 0 ? undefined : new OpenSslStream(this.#library, ssl, this.#streams);
  }
}
