import { Timer, type TimerWheel } from '../../base/time/timer-wheel.js';

/** Enough for the TCP and TLS handshakes with a distant backend. */
const WAIT_MS = 800;

/** Limits the wait for an optional connection. A server at its limit may leave it in the accept queue. */
export class SettingsDeadline extends Timer {
  readonly #wheel: TimerWheel;

  constructor(
    wheel: TimerWheel,
    override readonly expire: () => void,
  ) {
    super();
    this.#wheel = wheel;
    wheel.arm(this, WAIT_MS);
  }

  stop(): void {
    this.#wheel.remove(this);
  }
}
