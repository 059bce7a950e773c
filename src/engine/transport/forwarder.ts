import { PENDING, type Connection, type ConnectionHandler, type TransportError } from './transport.js';

/** Cells of {@link ForwardedBytes}. */
export const RECEIVED = 0;
export const SENT = 1;
export type Direction = typeof RECEIVED | typeof SENT;

/**
 * The bytes forwarded from the client ({@link RECEIVED}) and to it ({@link SENT}), in two cells for cheap increments.
 */
export type ForwardedBytes = Float64Array;

/**
 * Forwards the bytes of one connection to another. What is read here is written there at once, straight from
 * the read buffer. There is no other work per message, which makes relays and tunnels cheap.
 *
 * A chunk that the other connection has not accepted yet (`PENDING`) pins the buffer. Subclasses stop reading
 * until it is accepted.
 */
export abstract class Forwarder implements ConnectionHandler {
  /** The bytes read from this connection and passed on. */
  forwarded = 0;
  readonly #bytes: ForwardedBytes;
  readonly #direction: Direction;
  #to: Connection | undefined;

  constructor(bytes: ForwardedBytes, direction: Direction) {
    this.#bytes = bytes;
    this.#direction = direction;
  }

  /** The destination connection. No bytes are expected before it is set. */
  protected get to(): Connection | undefined {
    return this.#to;
  }

  protected forwardTo(to: Connection): void {
    this.#to = to;
  }

  onRead(buffer: Buffer, length: number): void {
    const to = this.#to;
    if (to === undefined) return;
    this.#count(length);
    // A closed connection reports the failure itself, through its handler's `onClose`.
    if (to.write(length === buffer.length ? buffer : buffer.subarray(0, length)) === PENDING)
      this.onBlocked();
  }

  onLent(buffer: Buffer, start: number, end: number): boolean {
    if (this.#to?.writeCopy?.(buffer, start, end) !== true) return false;
    this.#count(end - start);
    return true;
  }

  #count(length: number): void {
    this.forwarded += length;
    this.#bytes[this.#direction] = (this.#bytes[this.#direction] ?? 0) + length;
  }

  /** Called when the write of the last chunk is `PENDING`. */
  protected abstract onBlocked(): void;

  abstract onConnect(): void;
  abstract onSecure(): void;
  abstract onEnd(): void;
  abstract onDrain(): void;
  abstract onClose(error: TransportError | undefined): void;
}
