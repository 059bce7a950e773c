import type { QuicLibrary } from './library.js';
import { quicLease } from './quic-memory.js';
import { BROKEN, FINISHED, NOTHING_YET, type QuicStream } from './quic.js';

/** Most bytes of a stream that may be unacknowledged. */
const MAX_SEND_BYTES = 1024 * 1024;
/** The same for all streams of a connection together. */
const MAX_CONNECTION_BYTES = 4 * 1024 * 1024;
/** What a stream may have unacknowledged whatever the others have. */
const MIN_SEND_BYTES = 16 * 1024;

const SET_MODE = 33;
const PARTIAL_WRITES = 1;
const CONCLUDE = 1;
const WRITE_BUFFER_USED = 8;
const ERROR = { wantsRead: 2, wantsWrite: 3, ended: 6 } as const;
const OPEN = 1;
/** Stream states from this one on: reset by us, which is how OpenSSL responds to STOP_SENDING; reset by the peer; closed. */
const RESET = 4;
const discarded = Buffer.allocUnsafeSlow(64 * 1024);

/** The streams of one connection, which must be freed before it. */
export class OpenStreams extends Set<OpenSslStream> {
  /** The size of their send buffers together. */
  sendBytes = 0;
  readonly received = new ReceiveAccount();
}

/** Owns one stream object of OpenSSL. After `release` every method is harmless. */
export class OpenSslStream implements QuicStream {
  readonly id: number;
  readonly #library: QuicLibrary;
  readonly #open: OpenStreams;
  /** OpenSSL's send buffer grows and never shrinks, so the lease follows its high-water mark. */
  readonly #memory = quicLease();
  #ssl: number;
  #hasWritten = false;
  #isFinished = false;

  constructor(library: QuicLibrary, ssl: number, open: OpenStreams) {
    this.#library = library;
    this.#ssl = ssl;
    this.#open = open.add(this);
    this.id = library.q.SSL_get_stream_id(ssl);
  }

  get isStopped(): boolean {
    return this.#ssl === 0 || this.#library.q.SSL_get_stream_write_state(this.#ssl) >= RESET;
  }

  get isReset(): boolean {
    return this.#ssl === 0 || this.#library.q.SSL_get_stream_read_state(this.#ssl) >= RESET;
  }

  get unacknowledged(): number {
    const { q, scratch } = this.#library;
    if (this.#ssl === 0 || !this.#hasWritten) return 0;
    return q.SSL_get_value_uint(this.#ssl, 0, WRITE_BUFFER_USED, scratch.address) === 1 ? scratch.get(0) : 0;
  }

  /** Bytes that `read` would return now. */
  get readable(): number {
    const { q } = this.#library;
    return !this.#isFinished && q.SSL_get_stream_read_state(this.#ssl) === OPEN
      ? q.SSL_pending(this.#ssl)
      : 0;
  }

  read(buffer: Buffer): number {
    const { q, scratch, openssl } = this.#library;
    if (this.#ssl === 0) return BROKEN;
    if (q.SSL_read_ex(this.#ssl, buffer, buffer.length, scratch.address) === 1) {
      this.#open.received.onRead(scratch.get(0));
      return scratch.get(0);
    }
    const reason = openssl.c.SSL_get_error(this.#ssl, 0);
    if (reason === ERROR.wantsRead) return NOTHING_YET;
    this.#isFinished = reason === ERROR.ended;
    return this.#isFinished ? FINISHED : this.#broken();
  }

  write(bytes: Buffer, ends: boolean): number {
    const { q, scratch, openssl } = this.#library;
    const ssl = this.#ssl;
    if (ssl === 0) return BROKEN;
    if (bytes.length === 0) return !ends || q.SSL_stream_conclude(ssl, 0) === 1 ? 0 : this.#broken();
    const used = this.unacknowledged;
    const held = this.#memory.bytes;
    const length = Math.min(bytes.length, this.#reserve(used + bytes.length) - used);
    if (length <= 0) return 0;
    if (!this.#hasWritten) q.SSL_ctrl(ssl, SET_MODE, PARTIAL_WRITES, 0);
    this.#hasWritten = true;
    const flags = ends && length === bytes.length ? CONCLUDE : 0;
    const taken = q.SSL_write_ex2(ssl, bytes, length, flags, scratch.address) === 1 ? scratch.get(0) : 0;
    // OpenSSL takes no more than the peer's flow control allows.
    this.#memory.shrink(this.#memory.bytes - Math.max(held, used + taken));
    this.#open.sendBytes += this.#memory.bytes - held;
    return taken > 0 || openssl.c.SSL_get_error(ssl, 0) === ERROR.wantsWrite ? taken : this.#broken();
  }

  reset(code: number): void {
    const { q, scratch } = this.#library;
    scratch.set(0, code);
    if (this.#ssl !== 0 && q.SSL_stream_reset(this.#ssl, scratch.address, 8) !== 1) this.#broken();
  }

  release(): void {
    if (this.#ssl !== 0 && !this.#isFinished) this.#discardInput();
    this.free();
  }

  /** Like `release`, for a connection that has ended. */
  free(): void {
    this.#library.openssl.c.SSL_free(this.#ssl);
    this.#ssl = 0;
    this.#open.sendBytes -= this.#memory.bytes;
    this.#memory.release();
    this.#open.delete(this);
  }

  /** Only reading returns flow control credit to the connection. */
  #discardInput(): void {
    while (this.read(discarded) > 0);
    if (!this.#isFinished) this.#open.received.onAbandoned();
  }

  /** Returns how large the send buffer may be. */
  #reserve(bytes: number): number {
    const memory = this.#memory;
    memory.force(Math.max(Math.min(bytes, MIN_SEND_BYTES) - memory.bytes, 0));
    let more = Math.min(bytes, MAX_SEND_BYTES) - memory.bytes;
    if (more <= 0) return memory.bytes;
    more = Math.min(more, MAX_CONNECTION_BYTES - this.#open.sendBytes);
    if (more > 0) memory.grow(more);
    return memory.bytes;
  }

  /** Node shares the thread's error queue, so it is left empty. */
  #broken(): typeof BROKEN {
    this.#library.openssl.c.ERR_clear_error();
    return BROKEN;
  }
}

/** OpenSSL's receive window for a connection. It cannot be configured. */
const INITIAL_WINDOW_BYTES = 768 * 1024;
const MAX_WINDOW_BYTES = 20 * INITIAL_WINDOW_BYTES;
/** The window at most doubles each time a quarter of it has been read. */
const WINDOW_GROWTH = 4;
/** More than the headers and acknowledgements in a typical datagram. */
const DATAGRAM_OVERHEAD_BYTES = 64;
/** OpenSSL keeps unread data in the buffers of whole packets. */
const MEMORY_PER_BYTE = 1.5;
/** Covered by what every connection is charged. */
const FREE_BYTES = 48 * 1024;
const MEASURE_EVERY_BYTES = 64 * 1024;
/** A connection stalls once it has lost three quarters of its window. */
const MAX_LOST_BYTES = INITIAL_WINDOW_BYTES / 3;

/**
 * Charges the memory budget for what one connection has received and not read.
 *
 * OpenSSL reports only the bytes that are ready to be read. Data behind a gap, or on a stream that is not accepted yet, is
 * estimated from the datagrams. OpenSSL keeps its packet buffers until the connection ends, so the charge never falls.
 */
class ReceiveAccount {
  readonly #memory = quicLease();
  #arrived = 0;
  #read = 0;
  #unread = 0;
  #measuredAt = 0;
  #hasAbandoned = false;

  /**
   * OpenSSL never returns the flow control credit for data that was not read from an abandoned stream. True if so much
   * may be lost that the client should move to a new connection.
   */
  get mayStall(): boolean {
    return this.#hasAbandoned && this.#arrived - this.#read > MAX_LOST_BYTES;
  }

  onDatagram(length: number): void {
    this.#arrived += length;
    this.#unread += Math.max(length - DATAGRAM_OVERHEAD_BYTES, 0);
  }

  onRead(length: number): void {
    this.#read += length;
    this.#unread = Math.max(this.#unread - length, 0);
  }

  /** A stream was released before the end of its input. */
  onAbandoned(): void {
    this.#hasAbandoned = true;
  }

  /** Returns false if the budget has no room for the unread data. */
  charge(streams: Iterable<{ readonly readable: number }>): boolean {
    if (this.#arrived - this.#measuredAt >= MEASURE_EVERY_BYTES) {
      this.#measuredAt = this.#arrived;
      let readable = 0;
      for (const stream of streams) readable += stream.readable;
      this.#unread = Math.max(this.#unread, readable);
    }
    const window = Math.min(INITIAL_WINDOW_BYTES + WINDOW_GROWTH * this.#read, MAX_WINDOW_BYTES);
    this.#unread = Math.min(this.#unread, window);
    const more = Math.ceil((this.#unread - FREE_BYTES) * MEMORY_PER_BYTE) - this.#memory.bytes;
    return more <= 0 || this.#memory.grow(more);
  }

  release(): void {
    this.#memory.release();
  }
}
