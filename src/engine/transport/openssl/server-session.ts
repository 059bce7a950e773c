import { toAlpnList } from '../tls/alpn.js';
import { NO_CLIENT_CERTIFICATE } from '../transport-faults.js';
import type { PeerCertificate, ServerTlsOptions, TlsSession, TransportError } from '../transport.js';
import type { OpenSsl } from './library.js';
import { OpenSslContext } from './openssl-context.js';
import { CHUNK_BYTES, RECORD_BYTES, type RecordQueues } from './record-queues.js';
import { readPeerCertificate } from './peer-certificate.js';
import { copyBytes } from '../copy-bytes.js';

const VERIFY_PEER = 1;
const FAIL_WITHOUT_CERTIFICATE = 2;
const WANTS_READ = 2;
const CLOSE_ALERT = 6;

/** Receives the negotiated protocol from OpenSSL. */
const selected = { address: new BigUint64Array(1), length: new Uint32Array(1) };

/**
 * The server side of one TLS connection. It converts between records and plaintext, and has no socket. Each method
 * leaves `outputBytes` bytes to send in the `output` of the queues.
 */
export class ServerSession {
  isSecure = false;
  alpn = '';
  /** The peer has sent its close alert. */
  hasEnded = false;
  /** Plaintext is left over from a record that was longer than the buffer. */
  hasClearText = false;
  /** Once this is set, only `free` may be called. */
  error: TransportError | undefined = undefined;
  outputBytes = 0;
  /** The offset of the first byte that `accept` or `decrypt` did not consume. */
  unusedFrom = 0;
  readonly #openssl: OpenSsl;
  readonly #queues: RecordQueues;
  readonly #options: ServerTlsOptions;
  #ssl: number;
  #peer: PeerCertificate | undefined = undefined;

  constructor(openssl: OpenSsl, queues: RecordQueues, options: ServerTlsOptions) {
    const { context, clientCertificate } = options;
    if (!(context instanceof OpenSslContext)) throw new TypeError('the context is of another transport');
    this.#openssl = openssl;
    this.#queues = queues;
    this.#options = options;
    this.#ssl = context.createSession();
    queues.attach(this.#ssl);
    if (clientCertificate === 'require')
      openssl.c.SSL_set_verify(this.#ssl, VERIFY_PEER | FAIL_WITHOUT_CERTIFICATE, 0);
    else if (clientCertificate === 'request')
      openssl.c.SSL_set_verify(this.#ssl, VERIFY_PEER, openssl.acceptEverybody);
  }

  /** Continues the handshake. */
  accept(bytes: Buffer, start: number, end: number): void {
    const openssl = this.#openssl;
    const ssl = this.#alive();
    openssl.protocols = toAlpnList(this.#options.alpn);
    openssl.c.ERR_clear_error();
    this.#queues.offer(bytes, start, end);
    const status = openssl.c.SSL_accept(ssl);
    const isStarved = status <= 0 && this.#stopped(status) === WANTS_READ;
    this.#finishReading(end, isStarved ? 0 : this.#queues.unread);
    if (status > 0) this.#accepted();
  }

  /** Returns the number of decrypted bytes at the start of `buffer`. */
  decrypt(bytes: Buffer, start: number, end: number, buffer: Buffer): number {
    const { c } = this.#openssl;
    const ssl = this.#alive();
    c.ERR_clear_error();
    this.#queues.offer(bytes, start, end);
    let filled = 0;
    let length: number;
    let unread: number;
    do {
      const room = filled === 0 ? buffer : buffer.subarray(filled);
      length = c.SSL_read(ssl, room, room.length);
      if (length > 0) filled += length;
      else this.#stopped(length);
      unread = this.#queues.unread;
    } while (length > 0 && unread > 0 && filled < buffer.length);
    this.hasClearText = filled === buffer.length && c.SSL_pending(ssl) > 0;
    this.#finishReading(end, unread);
    return filled;
  }

  /** Encrypts at most {@link CHUNK_BYTES}. */
  encrypt(bytes: Buffer): void {
    this.#write(bytes, bytes.length);
    this.outputBytes = this.#queues.collect();
  }

  /** Removes and encrypts about {@link CHUNK_BYTES} from the front of the queue. */
  encryptSome(queue: Buffer[]): void {
    for (let room = CHUNK_BYTES; room >= RECORD_BYTES && this.error === undefined;) {
      const [first] = queue;
      if (first === undefined) break;
      const isShort = first.length < RECORD_BYTES && queue.length > 1;
      const length = isShort ? this.#join(queue) : takeFront(queue, room - (room % RECORD_BYTES)).length;
      this.#write(isShort ? this.#queues.joined : first, length);
      room -= length;
    }
    this.outputBytes = this.#queues.collect();
  }

  sendCloseAlert(): void {
    if (this.#openssl.c.SSL_shutdown(this.#alive()) < 0) this.#openssl.c.ERR_clear_error();
    this.outputBytes = this.#queues.collect();
  }

  peerCertificate(): PeerCertificate | undefined {
    return (this.#peer ??= readPeerCertificate(this.#openssl, this.#alive()));
  }

  describe(): TlsSession {
    const { c } = this.#openssl;
    const ssl = this.#alive();
    return {
      protocol: c.SSL_get_version(ssl) ?? '',
      cipher: c.SSL_CIPHER_get_name(c.SSL_get_current_cipher(ssl)) ?? '',
      resumed: c.SSL_session_reused(ssl) === 1,
    };
  }

  free(): void {
    this.#openssl.c.SSL_free(this.#ssl);
    this.#ssl = 0;
  }

  #alive(): number {
    if (this.#ssl === 0) throw new Error('the TLS session has been freed');
    return this.#ssl;
  }

  /** Returns the reason. */
  #stopped(status: number): number {
    const reason = this.#openssl.c.SSL_get_error(this.#ssl, status);
    if (reason === CLOSE_ALERT) this.hasEnded = true;
    else if (reason !== WANTS_READ) this.error = this.#openssl.takeError();
    return reason;
  }

  #finishReading(end: number, unread: number): void {
    if (unread > 0) this.#queues.withdrawOffer();
    this.unusedFrom = end - unread;
    this.outputBytes = this.#queues.collect();
  }

  #accepted(): void {
    const { c } = this.#openssl;
    const ssl = this.#ssl;
    // Clears the errors of a certificate that is accepted although it is invalid.
    c.ERR_clear_error();
    // With a resumed TLS 1.3 session, OpenSSL may report success without any certificate.
    if (
      this.#options.clientCertificate === 'require' &&
      (c.SSL_get0_peer_certificate(ssl) === 0 || c.SSL_get_verify_result(ssl) !== 0)
    ) {
      this.error = NO_CLIENT_CERTIFICATE;
      return;
    }
    this.isSecure = true;
    c.SSL_get0_alpn_selected(ssl, selected.address, selected.length);
    const [length = 0] = selected.length;
    if (length > 0) this.alpn = this.#openssl.textAt(selected.address[0] ?? 0n, length);
  }

  /** Also fails if the peer has sent half of a handshake message, because the rest would have to be read first. */
  #write(bytes: Buffer, length: number): void {
    if (length > bytes.length) throw new RangeError('the bytes are not within the buffer');
    if (length > 0 && this.#openssl.c.SSL_write(this.#alive(), bytes, length) !== length)
      this.error = this.#openssl.takeError();
  }

  #join(queue: Buffer[]): number {
    const { joined } = this.#queues;
    let length = 0;
    while (length < joined.length && queue.length > 0)
      length = copyBytes(takeFront(queue, joined.length - length), joined, length);
    return length;
  }
}

/** Removes and returns at most `most` bytes from the first buffer. */
function takeFront(queue: Buffer[], most: number): Buffer {
  const [first = Buffer.alloc(0)] = queue;
  if (first.length <= most) queue.shift();
  else queue[0] = first.subarray(most);
  return first.length <= most ? first : first.subarray(0, most);
}
