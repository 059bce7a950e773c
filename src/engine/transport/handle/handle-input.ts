import {
  UV_EOF,
  type HandleBindings,
  type HandleOwner,
  type StreamHandle,
  type StreamReader,
  type TcpHandle,
} from './handle-bindings.js';
import { onRead } from './handle-callbacks.js';
import type { TlsLayer } from './handle-tls.js';
import { HANDSHAKE_CUT } from '../transport-faults.js';
import { copyBytes, copyFitting } from '../copy-bytes.js';

/**
 * The reading side of a connection: the read buffer, whether the handle is reading, and the input buffered
 * for a paused handler. The read buffer is referenced here, because libuv holds only a pointer to it.
 */
export class HandleInput implements StreamReader {
  readonly #bindings: HandleBindings;
  readonly #owner: HandleOwner;
  /** The source of application data: the TCP handle, or the OpenSSL layer on top of it. */
  #stream: StreamHandle;
  #tls: TlsLayer | undefined;
  /** The handler's read buffer. */
  #buffer: Buffer | undefined;
  /**
   * The buffer that the stream reads into: the handler's buffer or {@link SCRATCH}. Absent before the first `readInto`.
   */
  #readBuffer: Buffer | undefined;
  #inRead = false;
  /** Decrypted bytes that arrived after a pause. OpenSSL cannot be stopped while it processes buffered records. */
  #rest: Buffer | undefined;
  #flushing = false;
  /** The handler is ready for more bytes. */
  #wanted = false;
  #reading = false;
  #peerEnded = false;
  #endReported = false;

  constructor(bindings: HandleBindings, raw: TcpHandle, owner: HandleOwner) {
    this.#bindings = bindings;
    this.#owner = owner;
    this.#stream = raw;
    raw.reader = this;
    raw.onread = onRead;
  }

  /** Whether the handler knows that no more bytes will come. */
  get isEndReported(): boolean {
    return this.#endReported;
  }

  readInto(buffer: Buffer): void {
    if (buffer === this.#buffer || buffer.length === 0 || this.#owner.closed) return;
    this.#buffer = buffer;
    // At the end of a read, or of a copy out of SCRATCH, the stream gets the new buffer at no cost.
    if (this.#inRead || this.#readBuffer === SCRATCH) return;
    this.#readBuffer = buffer;
    this.#stream.useUserBuffer(buffer);
    this.readOrStop();
  }

  resume(): void {
    if (this.#wanted || this.#owner.closed) return;
    this.#wanted = true;
    if (this.#rest !== undefined || (this.#peerEnded && !this.#endReported)) this.#flushLater();
    else this.readOrStop();
  }

  pause(): void {
    if (!this.#wanted) return;
    this.#wanted = false;
    this.readOrStop();
  }

  /** Reads through OpenSSL from now on. */
  secure(layer: TlsLayer): void {
    const { stream } = layer;
    this.#tls = layer;
    this.#stream = stream;
    stream.reader = this;
    stream.onread = onRead;
    stream.useUserBuffer(SCRATCH);
    this.#readBuffer = SCRATCH;
  }

  /** Reads if there is demand and a connection to read from, and otherwise stops reading. */
  readOrStop(): void {
    const handshaking = this.#tls !== undefined && !this.#tls.secured;
    const wanted = this.#wanted && this.#buffer !== undefined && this.#rest === undefined;
    const read = (handshaking || wanted) && this.#owner.isConnected && !this.#peerEnded;
    if (read === this.#reading || this.#owner.closed) return;
    this.#reading = read;
    const status = read ? this.#stream.readStart() : this.#stream.readStop();
    if (status !== 0) this.#owner.fail(status);
  }

  read(): Buffer | undefined {
    const { state, readBytesOrError } = this.#bindings;
    const length = state[readBytesOrError] ?? 0;
    if (length === 0 || this.#owner.closed) return undefined;
    const readBuffer = this.#readBuffer;
    if (length < 0 || readBuffer === undefined) {
      this.#receivedEnd(length);
      return undefined;
    }
    const buffer = this.#buffer;
    if (!this.#wanted || buffer === undefined || this.#rest !== undefined || length > buffer.length) {
      this.#keep(readBuffer.subarray(0, length));
      return undefined;
    }
    if (readBuffer !== buffer) copyBytes(readBuffer, buffer, 0, 0, length);
    this.#inRead = true;
    this.#owner.received(buffer, length);
    this.#inRead = false;
    return this.#switchReadBuffer(readBuffer);
  }

  /** Discards the buffered input. */
  drop(): void {
    this.#rest = undefined;
  }

  /** Delivers the buffered input. */
  flush(): void {
    this.#flushing = false;
    const rest = this.#rest;
    let offset = 0;
    while (rest !== undefined && offset < rest.length && this.#wanted && !this.#owner.closed) {
      const buffer = this.#buffer;
      if (buffer === undefined) return;
      const length = copyFitting(rest, buffer, 0, offset);
      offset += length;
      this.#rest = offset < rest.length ? rest.subarray(offset) : undefined;
      this.#owner.received(buffer, length);
    }
    if (this.#peerEnded && this.#wanted && this.#rest === undefined) this.#notifyEnd();
    else this.readOrStop();
  }

  #receivedEnd(status: number): void {
    this.#reading = false;
    const handshaking = this.#tls !== undefined && !this.#tls.secured;
    if (handshaking || status !== UV_EOF) {
      this.#owner.fail(status === UV_EOF ? HANDSHAKE_CUT : status);
      return;
    }
    this.#peerEnded = true;
    if (this.#wanted && this.#rest === undefined) this.#notifyEnd();
  }

  #switchReadBuffer(readBuffer: Buffer): Buffer | undefined {
    // OpenSSL keeps decrypting buffered records while paused. It must not overwrite a buffer that the handler may be
    // writing from.
    const next = this.#tls !== undefined && !this.#wanted ? SCRATCH : this.#buffer;
    if (next === readBuffer) return undefined;
    this.#readBuffer = next;
    return next;
  }

  #notifyEnd(): void {
    if (this.#endReported || this.#owner.closed) return;
    this.#endReported = true;
    this.#owner.ended();
  }

  #keep(bytes: Buffer): void {
    this.#rest = this.#rest === undefined ? Buffer.from(bytes) : Buffer.concat([this.#rest, bytes]);
    if (this.#wanted) this.#flushLater();
  }

  /** Delivers buffered bytes from a fresh stack, because callbacks must never run within `resume`. */
  #flushLater(): void {
    if (this.#flushing) return;
    this.#flushing = true;
    process.nextTick(flush, this);
  }
}

function flush(input: HandleInput): void {
  input.flush();
}

/**
 * Receives the bytes of TLS connections while the handler's buffer must not be touched. They are copied out at once.
 * One buffer per thread is enough, because each read is consumed before the next one starts.
 */
const SCRATCH = Buffer.allocUnsafeSlow(64 * 1024);
