import type { CauseId } from '../../../shared/causes/causes.js';
import { Timer, type TimerWheel } from '../../base/time/timer-wheel.js';
import type { Connection, ConnectionHandler } from '../../transport/transport.js';
import { parseProxyHeader, type ProxyHeader } from './parse-proxy-header.js';
import { type Evictable, OPENING_GRACE_MS } from '../../base/time/idle-connections.js';

/** Larger than the largest header, which nearly always arrives in one read. */
const READ_BUFFER_BYTES = 8 * 1024;

export interface ProxyHeaderOptions {
  readonly wheel: TimerWheel;
  /** Time in ms for the header to arrive. */
  readonly timeoutMs: number;
  /** Called with the connection paused. `rest` holds the bytes after the header. */
  readonly done: (header: ProxyHeader, rest: Buffer) => void;
  /** The connection is closed already. `cause` is absent if it was the peer that closed, or it was evicted. */
  readonly refused: (problem: string, cause?: CauseId) => void;
}

/**
 * Reads the PROXY header that a load balancer sends before everything else, including TLS. It yields the
 * content of the header and the bytes after it, or closes the connection.
 */
export class ProxyHeaderReader extends Timer implements ConnectionHandler, Evictable {
  readonly evictableAfterMs = OPENING_GRACE_MS;
  readonly #connection: Connection;
  readonly #options: ProxyHeaderOptions;
  #received: Buffer = Buffer.alloc(0);
  #over = false;

  private constructor(connection: Connection, options: ProxyHeaderOptions) {
    super();
    this.#connection = connection;
    this.#options = options;
  }

  /** Takes the connection over until the header is there. */
  static read(connection: Connection, options: ProxyHeaderOptions): void {
    const reader = new ProxyHeaderReader(connection, options);
    connection.handler = reader;
    connection.readInto(Buffer.allocUnsafe(READ_BUFFER_BYTES));
    options.wheel.arm(reader, options.timeoutMs);
    connection.resume();
  }

  onConnect(): void {
    // Accepted connections are already connected.
  }

  onSecure(): void {
    // TLS begins after the header.
  }

  onRead(buffer: Buffer, length: number): void {
    if (this.#over) return;
    this.#received = Buffer.concat([this.#received, buffer.subarray(0, length)]);
    const header = parseProxyHeader(this.#received);
    if (!('state' in header)) {
      this.#finish();
      this.#connection.pause();
      this.#options.done(header, this.#received.subarray(header.length));
    } else if (header.state === 'refused') this.#refuse(header.problem, 'proxy-header-invalid');
  }

  onEnd(): void {
    this.#refuse('the connection ended before its PROXY header');
  }

  onDrain(): void {
    // Nothing is written.
  }

  onClose(): void {
    this.#refuse('the connection ended before its PROXY header');
  }

  evict(): void {
    this.#refuse('the connection was evicted');
  }

  override expire(): void {
    this.#refuse('timed out waiting for the PROXY header', 'proxy-header-timeout');
  }

  #refuse(problem: string, cause?: CauseId): void {
    if (this.#over) return;
    this.#finish();
    this.#connection.destroy();
    this.#options.refused(problem, cause);
  }

  #finish(): void {
    this.#over = true;
    this.#options.wheel.remove(this);
  }
}
