import { Timer, type TimerWheel } from '../../base/time/timer-wheel.js';
import type { Connection } from '../../transport/transport.js';

/** Enough for the TCP and TLS handshakes with a distant backend. */
const WAIT_MS = 800;

/** Limits the wait for an optional connection. A server at its limit may leave it in the accept queue. */
export class SettingsDeadline extends Timer {
  hasExpired = false;
  readonly #wheel: TimerWheel;
  readonly #transport: Connection;

  constructor(wheel: TimerWheel, transport: Connection) {
    super();
    this.#wheel = wheel;
    this.#transport = transport;
    wheel.arm(this, WAIT_MS);
  }

  override expire(): void {
    this.hasExpired = true;
    this.#transport.destroy();
  }

  stop(): void {
    this.#wheel.remove(this);
  }
}
