import { Timer, type TimerWheel } from './timer-wheel.js';

/** An object that can become idle. */
export interface Carrier {
  /** Counts its traffic, in any unit. A change indicates activity. */
  readonly carried: number;
  /** See `SocketProgress.stalledMs`. Bytes that the kernel still delivers are traffic too. */
  stalledMs(): number;
  /** Called when there was no traffic for the whole timeout. */
  onIdle(): void;
}

/** The number of checks within one timeout period. */
const IDLE_CHECKS = 4;

/**
 * Ends long-lived streams, relays and tunnels that are idle for too long. It checks periodically, so traffic costs
 * nothing, and the timeout fires at most a quarter late.
 */
export class IdleWatch extends Timer {
  readonly #carrier: Carrier;
  readonly #wheel: TimerWheel;
  readonly #periodMs: number;
  #carried: number;
  #quietLooks = 0;

  constructor(carrier: Carrier, wheel: TimerWheel, idleMs: number) {
    super();
    this.#carrier = carrier;
    this.#wheel = wheel;
    this.#periodMs = idleMs / IDLE_CHECKS;
    this.#carried = carrier.carried;
    wheel.arm(this, this.#periodMs);
  }

  stop(): void {
    this.#wheel.remove(this);
  }

  override expire(): void {
    const { carried } = this.#carrier;
    this.#quietLooks = carried === this.#carried ? this.#quietLooks + 1 : 0;
    this.#carried = carried;
    const isIdle =
      this.#quietLooks >= IDLE_CHECKS && this.#carrier.stalledMs() >= IDLE_CHECKS * this.#periodMs;
    if (isIdle) this.#carrier.onIdle();
    else this.#wheel.arm(this, this.#periodMs);
  }
}
