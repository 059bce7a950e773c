import { Forwarder, RECEIVED, SENT, type Direction, type ForwardedBytes } from '../../transport/forwarder.js';
import type { Connection, ConnectionHandler, TransportError } from '../../transport/transport.js';

/** The part of a codec's stream that a tunnel needs. Both downstream and upstream streams provide it. */
interface TunnelStream {
  tunnelEnd(): TunnelEnd | undefined;
}

/** The tunnel after a 101. Its two directions end independently. */
export class Tunnel {
  #openDirections = 2;
  #bytes: ForwardedBytes | undefined;

  /** Whether the bytes bypass the codecs and the exchange. */
  get joined(): boolean {
    return this.#bytes !== undefined;
  }

  /** The bytes from the client that bypassed the exchange. */
  get received(): number {
    return this.#bytes?.[RECEIVED] ?? 0;
  }

  /** The bytes to the client that bypassed the exchange. */
  get sent(): number {
    return this.#bytes?.[SENT] ?? 0;
  }

  /** Connects the two sockets directly, bypassing the codecs, once neither codec has buffered bytes. */
  join(client: TunnelStream, backend: TunnelStream | undefined): void {
    if (this.joined) return;
    const clientEnd = client.tunnelEnd();
    const backendEnd = clientEnd && backend?.tunnelEnd();
    if (clientEnd && backendEnd) this.#bytes = joinEnds(clientEnd, backendEnd);
  }

  /** Records the end of one direction. Returns true if both have now ended. */
  endDirection(): boolean {
    return --this.#openDirections === 0;
  }
}

/** A tunnel end with a dedicated connection and no buffered bytes, so further data needs no codec. */
export interface TunnelEnd {
  readonly connection: Connection;
  readonly codec: TunnelCodec;
}

/** The codec still receives the connection's end, drain and failure events, and its limits still apply. */
export interface TunnelCodec extends ConnectionHandler {
  /**
   * Pauses reading until the exchange resumes it, because the other end has not accepted the bytes read so
   * far.
   */
  holdReading(): void;
  /** Called when the connection has unsent bytes, so `onDrain` is expected. */
  awaitDrain(): void;
}

/** Starts relaying bytes between the connections of both ends. Returns the byte counters. */
export function joinEnds(client: TunnelEnd, backend: TunnelEnd): ForwardedBytes {
  const bytes = new Float64Array(2);
  client.connection.handler = new TunnelForwarder(client.codec, backend, bytes, RECEIVED);
  backend.connection.handler = new TunnelForwarder(backend.codec, client, bytes, SENT);
  return bytes;
}

/** Sits in front of a codec. Bytes bypass the codec, and all other events go to it. */
class TunnelForwarder extends Forwarder {
  readonly #codec: TunnelCodec;
  readonly #other: TunnelCodec;

  constructor(codec: TunnelCodec, other: TunnelEnd, bytes: ForwardedBytes, direction: Direction) {
    super(bytes, direction);
    this.#codec = codec;
    this.#other = other.codec;
    this.forwardTo(other.connection);
  }

  protected override onBlocked(): void {
    this.#codec.holdReading();
    this.#other.awaitDrain();
  }

  override onConnect(): void {
    // A tunnel is already connected.
  }

  override onSecure(): void {
    // A tunnel is already connected.
  }

  override onEnd(): void {
    this.#codec.onEnd();
  }

  override onDrain(): void {
    this.#codec.onDrain();
  }

  override onClose(error: TransportError | undefined): void {
    this.#codec.onClose(error);
  }
}
