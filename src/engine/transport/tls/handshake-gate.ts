import type { Connection, ServerTlsOptions, Transport } from '../transport.js';

/** What handshakes may take of one turn: forty resumed ones, four full ones, or one with a long RSA key. */
const TURN_MS = 2;
/** Work that is done after the call cannot be timed: each counts as a full one. */
const UNTIMED_MS = 0.5;

/**
 * Spreads the start of server handshakes over event-loop iterations in arrival order, so that a flood of new
 * connections does not starve established ones.
 */
export class HandshakeGate {
  readonly #leastMs: number;
  readonly #now: () => number;
  readonly #waiting: (() => void)[] = [];
  /** Since the turn that was counted last: at least what this turn has taken. */
  #spentMs = 0;

  constructor(transport: Pick<Transport, 'defersHandshakes'>, now = (): number => performance.now()) {
    this.#leastMs = transport.defersHandshakes === true ? UNTIMED_MS : 0;
    this.#now = now;
  }

  /** As {@link Connection.secure}, now or in a later turn; `received` is consumed within the call either way. */
  secure(connection: Connection, options: ServerTlsOptions, received: Buffer): void {
    if (this.#spentMs < TURN_MS) {
      this.#start(connection, options, received);
      return;
    }
    const hello = Buffer.from(received);
    // Nothing of what follows the ClientHello may be taken for clear text.
    connection.pause();
    this.#waiting.push(() => {
      this.#start(connection, options, hello);
      connection.resume();
    });
  }

  #start(connection: Connection, options: ServerTlsOptions, hello: Buffer): void {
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
