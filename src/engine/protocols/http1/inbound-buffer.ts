import type { BodyChunk } from '../../pipeline/exchange/body/body-chunk.js';
import type { Connection } from '../../transport/transport.js';
import { HEADROOM, type PooledBuffer } from '../../transport/buffer-pool.js';
import type { Http1Worker } from './http1-worker.js';

/**
 * The read buffer of a client connection. Normally this is the buffer that all connections share. While a body or
 * tunnel is read, the connection has its own buffer, whose bytes the exchange may borrow.
 */
export class InboundBuffer {
  own: PooledBuffer | undefined = undefined;
  /** The exchange holds the bytes of the last chunk until it requests more. */
  borrowed = false;
  /** Bytes that were read ahead and cannot be processed yet. */
  ahead: Buffer | undefined = undefined;
  /** The input to process: `bytes[from, to)`. */
  bytes: Buffer = EMPTY;
  from = 0;
  to = 0;
  /** The transport has been handed over, so its read buffer is no longer set here. */
  #left = false;
  #reading = false;
  readonly #worker: Http1Worker;
  readonly #transport: Connection;

  constructor(worker: Http1Worker, transport: Connection) {
    this.#worker = worker;
    this.#transport = transport;
  }

  /** Whether all input has been passed on and consumed. */
  get idle(): boolean {
    return !this.borrowed && this.ahead === undefined;
  }

  /** Sets the input to the bytes of a read, appended to any bytes that were kept earlier. */
  locate(buffer: Buffer, length: number): void {
    const { ahead, own } = this;
    if (ahead) {
      this.ahead = undefined;
      this.put(Buffer.concat([ahead, buffer.subarray(0, length)]));
      return;
    }
    this.bytes = buffer === own?.readBuffer ? own.full : buffer;
    this.from = this.bytes === own?.full ? HEADROOM : 0;
    this.to = this.from + length;
  }

  /** Sets the input to the bytes that were kept. */
  locateAhead(): void {
    const { ahead } = this;
    this.ahead = undefined;
    if (ahead) this.put(ahead);
  }

  /** Sets the input to these bytes. */
  put(bytes: Buffer, from = 0, to = bytes.length): void {
    this.bytes = bytes;
    this.from = from;
    this.to = to;
  }

  /** Discards the rest. */
  skip(): void {
    this.bytes = EMPTY;
    this.from = 0;
    this.to = 0;
  }

  /** Returns a copy of the rest, for a new owner. */
  takeRest(): Buffer {
    const rest = Buffer.from(this.bytes.subarray(this.from, this.to));
    this.skip();
    return rest;
  }

  /** Keeps the remaining input for later. */
  keepRest(): void {
    if (this.from < this.to) this.ahead = this.takeRest();
    else this.skip();
  }

  share(): void {
    if (!this.#left) this.#transport.readInto(this.#worker.readBuffer);
  }

  setReading(wanted: boolean): void {
    if (wanted === this.#reading) return;
    this.#reading = wanted;
    if (wanted) this.#transport.resume();
    else this.#transport.pause();
  }

  /** Call when the chunk ends the input. In the connection's own buffer, the space around the chunk is then free. */
  giveRoom(chunk: BodyChunk): void {
    if (chunk.buffer !== this.own?.full) return;
    chunk.roomBefore = chunk.start;
    chunk.roomAfter = chunk.buffer.length - chunk.end;
  }

  take(): void {
    if (this.own) return;
    this.own = this.#worker.buffers.acquire(this);
    this.#transport.readInto(this.own.readBuffer);
  }

  /** Releases the buffer, unless it is borrowed. */
  giveBack(): void {
    const { own } = this;
    if (!own || this.borrowed) return;
    this.own = undefined;
    this.share();
    this.#worker.buffers.release(own, this);
  }

  /**
   * Called when the exchange has ended. The backend transport may still reference its bytes, so a borrowed buffer is
   * not released.
   */
  abandon(): void {
    if (!this.borrowed) return;
    this.borrowed = false;
    this.own = undefined;
    this.share();
  }

  /** The transport was handed over or closed. */
  leave(): void {
    this.#left = true;
    this.ahead = undefined;
    this.abandon();
  }
}

const EMPTY = Buffer.alloc(0);
