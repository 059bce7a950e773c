import { CAUSES, type CauseId } from '../../../shared/causes/causes.js';
import { type CausePeer, reportCause } from '../../../shared/causes/report-cause.js';
import { stalledMsOf } from '../../transport/tcp-info.js';
import type { Connection, ConnectionHandler, TransportError } from '../../transport/transport.js';
import { FrameWriter } from './frame-writer.js';

/**
 * Once the connection is `stopped`, up to this many bytes are read and dropped. Closing with unread input
 * sends a TCP RST, which could make the peer lose the GOAWAY.
 */
const MAX_DROPPED = 1_048_576;

/** The read buffer for all connections of the thread. Its contents are not used after `onRead`. */
const sharedReadBuffer = Buffer.allocUnsafeSlow(65_536);

const PROBE = Buffer.from('presence', 'latin1');

/** The transport side of an HTTP/2 connection: reading, writing and closing. */
export abstract class Http2Link implements ConnectionHandler {
  readonly writer: FrameWriter;
  /**
   * The connection is closing or closed, after an error or gracefully. Further input is read and discarded,
   * up to `MAX_DROPPED` bytes.
   */
  stopped = false;
  /** The transport is closed. */
  closed = false;

  protected readonly transport: Connection;
  /** The highest stream that the peer has begun. */
  protected lastStreamId = 0;
  /** Undefined if the peer is a backend. */
  protected readonly client: CausePeer | undefined;

  /** Changes whenever a stream is opened, which tells `ConnectionWatch` that the connection is in use. */
  get activity(): number {
    return this.lastStreamId;
  }

  /** The number of socket reads so far. */
  reads = 0;

  #dropped = 0;
  #ends = false;
  #awaitsPong = false;
  /** Why this side has ended the connection. */
  #cause: CauseId | undefined;

  constructor(transport: Connection, client: CausePeer | undefined) {
    this.transport = transport;
    this.client = client;
    // A backend connection is not established yet, so its writer starts corked.
    this.writer = new FrameWriter(transport, client === undefined);
  }

  protected abstract onInput(buffer: Buffer, start: number, end: number): void;
  /** Called when the writer accepts DATA again. */
  protected abstract onWritable(): void;
  /** Called when nothing more will be received, so open streams are lost. */
  protected abstract onEnded(detail: string, cause: CauseId | undefined): void;
  /** The final callback, made once after the transport has closed. */
  protected abstract onClosed(error: TransportError | undefined): void;

  protected startReading(): void {
    this.transport.readInto(sharedReadBuffer);
    this.transport.resume();
  }

  onConnect(): void {
    // Only backend connections get this event, and they override it.
  }

  onSecure(): void {
    // The TLS handshake completed before the protocol was selected.
  }

  onRead(buffer: Buffer, length: number): void {
    this.read(buffer, 0, length);
  }

  protected read(buffer: Buffer, start: number, end: number): void {
    this.reads++;
    if (this.stopped) {
      this.#dropped += end - start;
      if (this.#dropped > MAX_DROPPED) this.transport.destroy();
      return;
    }
    this.onInput(buffer, start, end);
    if (this.writer.failed && !this.closed) this.onWriterFailed();
  }

  onWriterFailed(): void {
    if (this.writer.hasOverflowed) this.abort('http2-unread-frames');
    else this.transport.destroy();
  }

  onEnd(): void {
    // The peer sent FIN. HTTP/2 has no use for a half-closed connection, so close it fully.
    this.transport.destroy();
  }

  onDrain(): void {
    this.writer.onDrain();
    if (!this.#ends) this.onWritable();
    else if (this.writer.idle) this.transport.end();
  }

  onClose(error: TransportError | undefined): void {
    this.stopped = true;
    this.closed = true;
    this.writer.onClose();
    if (error?.code === 'ETIMEDOUT' && this.reads > 0) this.#report('peer-unreachable', '');
    const cause = this.#cause;
    this.onEnded(cause ? CAUSES[cause].text : (error?.message ?? 'the connection ended'), cause);
    this.onClosed(error);
  }

  /** RFC 9113 §5.4.1: GOAWAY, and the connection ends. */
  protected fail(code: number, detail: string, cause: CauseId = 'http2-connection-error'): void {
    if (this.stopped) return;
    this.stopped = true;
    this.#report(cause, detail);
    this.writer.goAway(this.lastStreamId, code);
    this.endTransport();
    this.onEnded(detail || CAUSES[cause].text, cause);
  }

  get hasFailed(): boolean {
    return this.#cause !== undefined;
  }

  socketStalledMs(): number {
    return stalledMsOf(this.transport);
  }

  /** Closes the transport at once. Unlike `abort`, it reports no cause. */
  destroy(): void {
    this.transport.destroy();
  }

  /** Reports `cause`, and closes the transport without a GOAWAY. */
  abort(cause: CauseId): void {
    this.#report(cause, '');
    this.transport.destroy();
  }

  #report(cause: CauseId, detail: string): void {
    if (this.#cause !== undefined) return;
    this.#cause = cause;
    reportCause(cause, this.causePeer, detail);
  }

  protected get causePeer(): CausePeer {
    return this.client ?? { remoteAddress: this.transport.remoteAddress };
  }

  /** Sends FIN once everything is written. */
  protected endTransport(): void {
    this.#ends = true;
    this.writer.flush();
    if (this.writer.idle) this.transport.end();
  }

  /**
   * Sends a PING to check that the peer is alive. @returns false if the previous one was not acknowledged.
   */
  probe(): boolean {
    if (this.#awaitsPong) return false;
    this.#awaitsPong = true;
    this.writer.ping(PROBE, 0, false);
    return true;
  }

  /** The peer has acknowledged a PING. */
  onPingAck(): void {
    this.#awaitsPong = false;
  }
}
