import { TokenBucket } from '../../../shared/util/async/token-bucket.js';
import type { Connection, ConnectionHandler, TransportError } from '../../transport/transport.js';
import { FrameWriter } from './frame-writer.js';
import { ENHANCE_YOUR_CALM } from './frame.js';

/** Bytes that are read and dropped after a fatal error, so that the GOAWAY is not lost to a reset. */
const MAX_DROPPED = 1_048_576;

/** The read buffer for all connections of the thread. Its contents are not used after `onRead`. */
const sharedReadBuffer = Buffer.allocUnsafeSlow(65_536);

const PROBE = Buffer.from('presence', 'latin1');

/** The transport side of an HTTP/2 connection: reading until it is stopped, writing, and closing. */
export abstract class Http2Link implements ConnectionHandler {
  readonly writer: FrameWriter;
  /** A fatal error was sent or received, so nothing more is read. */
  stopped = false;
  /** The transport is closed. */
  closed = false;

  protected readonly transport: Connection;
  /** The highest stream that the peer has begun. */
  protected lastStreamId = 0;
  /** The allowance for frames that cost work without carrying data. Streams and DATA replenish it. */
  protected readonly control = new TokenBucket({ burst: 1000, perSecond: 100 });

  /** Counts streams. A change indicates activity. */
  get activity(): number {
    return this.lastStreamId;
  }

  /** Counts reads. */
  reads = 0;

  #dropped = 0;
  #ends = false;
  #awaitsPong = false;

  constructor(transport: Connection, connected: boolean) {
    this.transport = transport;
    this.writer = new FrameWriter(transport, !connected);
  }

  protected abstract onInput(buffer: Buffer, start: number, end: number): void;
  /** Called when the writer accepts DATA again. */
  protected abstract onWritable(): void;
  /** Called when nothing more will be received, so open streams are lost. */
  protected abstract onEnded(detail: string): void;
  /** {@link fail} has ended the connection on this side. The peer may not have noticed yet. */
  protected abstract onFailed(detail: string): void;
  /** Called once, last. */
  protected abstract onClosed(error: TransportError | undefined): void;

  protected startReading(): void {
    this.transport.readInto(sharedReadBuffer);
    this.transport.resume();
  }

  onConnect(): void {
    // Only upstream connections are made by connecting.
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
    if (this.writer.failed && !this.closed) this.transport.destroy();
  }

  onEnd(): void {
    // HTTP/2 has no half-closed connections, because streams end with frames.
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
    this.onEnded(error?.message ?? 'the connection ended');
    this.onClosed(error);
  }

  /** RFC 9113 §5.4.1: GOAWAY, and the connection ends. */
  protected fail(code: number, detail: string): void {
    if (this.stopped) return;
    this.stopped = true;
    this.writer.goAway(this.lastStreamId, code);
    this.endTransport();
    this.onEnded(detail);
    this.onFailed(detail);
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

  protected spendControl(): boolean {
    if (this.control.spend()) return true;
    this.fail(ENHANCE_YOUR_CALM, 'too many control frames');
    return false;
  }
}
