import { Timer, type TimerWheel } from '../../base/time/timer-wheel.js';
import { stalledMsOf } from '../../transport/tcp-info.js';
import type { Connection } from '../../transport/transport.js';
import type { FrameWriter } from './frame-writer.js';
import { NO_ERROR } from './frame.js';

const WAIT_MS = 80;

/**
 * Closes a backend connection without entering TIME_WAIT, which would hold a local port for a minute. GOAWAY
 * asks the backend to close first, like `Connection: close`. If it does not, the connection is reset once all
 * data has been delivered.
 */
export class PassiveClose extends Timer {
  readonly #transport: Connection;
  readonly #writer: FrameWriter;
  readonly #wheel: TimerWheel;

  constructor(transport: Connection, writer: FrameWriter, wheel: TimerWheel) {
    super();
    this.#transport = transport;
    this.#writer = writer;
    this.#wheel = wheel;
  }

  start(): void {
    this.#wheel.arm(this, WAIT_MS);
    this.#writer.goAway(0, NO_ERROR);
    this.#writer.flush();
  }

  stop(): void {
    this.#wheel.remove(this);
  }

  override expire(): void {
    if (this.#writer.idle && stalledMsOf(this.#transport) === Infinity) this.#transport.reset();
    else this.#wheel.arm(this, WAIT_MS);
  }
}
