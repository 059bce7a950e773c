import type { Overload } from '../overload.js';
import type { Connection, ServerTlsOptions, Transport } from '../transport.js';

/**
 * The time budget for handshakes in one event loop iteration: forty resumed ones, four full ones, or one with a long
 * RSA key.
 */
const TURN_MS = 2;
/** A handshake that runs after the call returns cannot be timed, so it is charged as a full handshake. */
const UNTIMED_MS = 0.5;

/**
 * Spreads the start of server handshakes over event-loop iterations in arrival order, so that a flood of new
 * connections does not starve established ones.
 */
export class HandshakeGate {
  readonly #leastMs: number;
  readonly #overload: Pick<Overload, 'isCongested'> | undefined;
  readonly #now: () => number;
  readonly #waiting: (() => void)[] = [];
  /** The time spent since the last tracked iteration, which is at least the time spent in the current one. */
  #spentMs = 0;

  constructor(
    transport: Pick<Transport, 'defersHandshakes'>,
    now = (): number => performance.now(),
    overload?: Pick<Overload, 'isCongested'>,
  ) {
    this.#leastMs = transport.defersHandshakes === true ? UNTIMED_MS : 0;
    this.#overload = overload;
    this.#now = now;
  }

  /**
   * Like {@link Connection.secure}, but may defer to a later iteration. `received` is always consumed within the call.
   */
  secure(connection: Connection, options: ServerTlsOptions, received: Buffer): void {
    if (this.#spentMs < TURN_MS) {
      this.#start(connection, options, received);
      return;
    }
    const hello = Buffer.from(received);
    // The bytes after the ClientHello must not be mistaken for plaintext.
    connection.pause();
    this.#waiting.push(() => {
      this.#start(connection, options, hello);
      connection.resume();
    });
  }

  #start(connection: Connection, options: ServerTlsOptions, hello: Buffer): void {
    // A client that has closed its sending side cannot finish the handshake.
    if (this.#overload?.isCongested === true && connection.hasPeerClosed?.() === true) {
      connection.destroy();
      return;
    }
    const startedAt = this.#now();
    connection.secure(options, hello);
    this.#spentMs += Math.max(this.#now() - startedAt, this.#leastMs);
    // Iterations are tracked only once the time budget is used up.
    if (this.#spentMs >= TURN_MS) setImmediate(this.#nextTurn);
  }

  readonly #nextTurn = (): void => {
    this.#spentMs = 0;
    while (this.#spentMs < TURN_MS && this.#waiting.length > 0) this.#waiting.shift()?.();
  };
}
