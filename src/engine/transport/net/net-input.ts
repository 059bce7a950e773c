import type { Socket } from 'node:net';
import { HANDSHAKE_CUT } from '../transport-faults.js';
import type { TransportError } from '../transport.js';
import { copyFitting } from '../copy-bytes.js';

/** The callbacks through which the reading side notifies its connection. */
export interface NetInputOwner {
  readonly closed: boolean;
  /** TLS is required but not yet established, so nothing that is read goes to the handler. */
  readonly handshaking: boolean;
  /** `length` bytes are at the start of the handler's buffer. */
  received(buffer: Buffer, length: number): void;
  /** The peer sent FIN, and everything before it was received. */
  ended(): void;
  fail(error: TransportError): void;
}

/**
 * The reading side of a connection. It splits the data from Node's socket to fit the handler's buffer, and buffers data
 * that arrives while the handler is paused.
 */
export class NetInput {
  readonly #owner: NetInputOwner;
  /** The source of application data. */
  #socket: Socket;
  #buffer: Buffer | undefined;
  /** Bytes that came while paused, or that did not fit into the handler's buffer. */
  #rest: Buffer | undefined;
  #reading = false;
  #flushing = false;
  /** The peer's FIN has arrived. It is not reported while earlier bytes are still buffered. */
  #peerEnded = false;
  #endReported = false;

  constructor(socket: Socket, owner: NetInputOwner) {
    this.#socket = socket;
    this.#owner = owner;
  }

  /** Reads from this socket from now on. */
  listen(socket: Socket): void {
    this.#socket = socket;
    socket.on('data', this.onData);
    socket.on('end', this.#onEnd);
    socket.pause();
  }

  /** Detaches from the socket so that another reader can take it over. */
  release(): void {
    this.#socket.off('data', this.onData);
    this.#socket.off('end', this.#onEnd);
    this.#socket.pause();
  }

  /** Hands the buffered input over to the caller. */
  takeRest(): Buffer | undefined {
    const rest = this.#rest;
    this.#rest = undefined;
    return rest;
  }

  readInto(buffer: Buffer): void {
    this.#buffer = buffer;
  }

  resume(): void {
    if (this.#reading || this.#owner.closed) return;
    this.#reading = true;
    if (this.#rest !== undefined || this.#peerEnded) this.#flushLater();
    else if (!this.#owner.handshaking) this.#socket.resume();
  }

  pause(): void {
    this.#reading = false;
    if (!this.#owner.handshaking) this.#socket.pause();
  }

  /** Stops reading permanently. */
  stop(): void {
    this.#reading = false;
    this.#rest = undefined;
  }

  /** Called when the connection and any TLS are established. Starts reading if the handler wants data. */
  ready(): void {
    if (this.#reading) this.#socket.resume();
  }

  /**
   * Called by the socket, or by the code that gave it a custom read buffer, in which case it emits no data
   * events.
   */
  readonly onData = (chunk: Buffer): void => {
    if (this.#owner.closed) return;
    if (this.#rest !== undefined) this.#rest = Buffer.concat([this.#rest, chunk]);
    else this.#deliver(chunk);
  };

  readonly #onEnd = (): void => {
    if (this.#owner.closed) return;
    if (this.#owner.handshaking) {
      this.#owner.fail(HANDSHAKE_CUT);
      return;
    }
    this.#peerEnded = true;
    if (this.#endReported || this.#rest !== undefined) return;
    this.#endReported = true;
    this.#owner.ended();
  };

  #deliver(chunk: Buffer): void {
    let offset = 0;
    while (offset < chunk.length && !this.#owner.closed) {
      const buffer = this.#buffer;
      // After `secure`, the rest of the chunk belongs to OpenSSL.
      if (!this.#mayDeliver() || buffer === undefined || buffer.length === 0) {
        this.#rest = chunk.subarray(offset);
        return;
      }
      const length = copyFitting(chunk, buffer, 0, offset);
      offset += length;
      this.#owner.received(buffer, length);
    }
  }

  /** Delivers buffered bytes from a fresh stack, because callbacks must never run within `resume`. */
  #flushLater(): void {
    if (this.#flushing) return;
    this.#flushing = true;
    process.nextTick(flush, this);
  }

  /** Delivers the buffered input. */
  flush(): void {
    this.#flushing = false;
    if (!this.#mayDeliver()) return;
    const rest = this.takeRest();
    if (rest !== undefined) this.#deliver(rest);
    if (this.#peerEnded) this.#onEnd();
    if (this.#mayDeliver() && this.#rest === undefined) this.#socket.resume();
  }

  #mayDeliver(): boolean {
    return this.#reading && !this.#owner.handshaking && !this.#owner.closed;
  }
}

function flush(input: NetInput): void {
  input.flush();
}
