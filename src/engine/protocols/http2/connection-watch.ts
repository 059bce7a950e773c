import { Timer, type TimerWheel } from '../../base/time/timer-wheel.js';
import { type Evictable, IDLE_GRACE_MS } from '../../base/time/idle-connections.js';

/** The properties of a connection that its watch reads. */
export interface WatchedConnection {
  readonly closed: boolean;
  readonly stopped: boolean;
  readonly writer: { readonly failed: boolean };
  readonly streams: { readonly size: number };
  /** A message head is being received, or nothing has been received yet. */
  readonly awaitsHead: boolean;
  readonly hasBacklog: boolean;
  readonly sentBytes: number;
  readonly isDraining: boolean;
  /** Counts messages. A change indicates activity. */
  readonly activity: number;
  /** Counts reads. */
  readonly reads: number;
  probe(): boolean;
  finish(): void;
  destroy(): void;
}

/** All durations are in ms. */
export interface WatchLimits {
  readonly headMs: number;
  readonly idleMs: number;
  readonly writeMs: number;
  /** How long the peer may be silent while streams are open, before it is probed with a PING. */
  readonly quietMs: number;
}

const LONGEST_PERIOD_MS = 2500;
/** How long a response to a PING may take. */
const PONG_MS = 60_000;

/**
 * Checks a connection periodically, so that its timeouts cost nothing while frames flow. A timeout fires at most one
 * period late.
 */
export class ConnectionWatch extends Timer implements Evictable {
  readonly #connection: WatchedConnection;
  readonly #wheel: TimerWheel;
  readonly #limits: WatchLimits;
  readonly #periodMs: number;
  #headMs = 0;
  #idleMs = 0;
  #writeMs = 0;
  #quietMs = 0;
  #reads = 0;
  #sentBytes = 0;
  #activity = 0;
  #wasEnding = false;

  constructor(connection: WatchedConnection, wheel: TimerWheel, limits: WatchLimits) {
    super();
    this.#connection = connection;
    this.#wheel = wheel;
    this.#limits = limits;
    this.#periodMs = Math.min(LONGEST_PERIOD_MS, limits.headMs / 2, limits.idleMs / 2, limits.writeMs / 2);
  }

  start(): void {
    this.#wheel.arm(this, this.#periodMs);
  }

  stop(): void {
    this.#wheel.remove(this);
  }

  get evictableAfterMs(): number {
    const { streams, hasBacklog, activity } = this.#connection;
    return streams.size === 0 && !hasBacklog && activity === this.#activity ? IDLE_GRACE_MS : Infinity;
  }

  /** GOAWAY tells the client which requests it may send again. */
  evict(): void {
    this.#connection.finish();
    this.#connection.destroy();
  }

  override expire(): void {
    const connection = this.#connection;
    if (connection.closed) return;
    if (this.#isOver()) connection.destroy();
    else this.#wheel.arm(this, this.#periodMs);
  }

  #isOver(): boolean {
    const connection = this.#connection;
    // A peer has one period to read the last frames and close.
    if (connection.writer.failed || (connection.stopped && this.#wasEnding)) return true;
    this.#wasEnding = connection.stopped;
    this.#headMs = connection.awaitsHead ? this.#headMs + this.#periodMs : 0;
    if (this.#headMs >= this.#limits.headMs) return true;
    const stalls = connection.hasBacklog && connection.sentBytes === this.#sentBytes;
    this.#sentBytes = connection.sentBytes;
    this.#writeMs = stalls ? this.#writeMs + this.#periodMs : 0;
    if (this.#writeMs >= this.#limits.writeMs) return true;
    const isQuiet = connection.streams.size > 0 && connection.reads === this.#reads;
    this.#reads = connection.reads;
    this.#quietMs = isQuiet ? this.#quietMs + this.#periodMs : 0;
    if (this.#quietMs >= this.#limits.quietMs) {
      if (!connection.probe()) return true;
      this.#quietMs = Math.max(this.#limits.quietMs - PONG_MS, 0);
    }
    const idles = connection.streams.size === 0 && connection.activity === this.#activity;
    this.#activity = connection.activity;
    this.#idleMs = idles ? this.#idleMs + this.#periodMs : 0;
    // The client may never acknowledge the PING of a drain. Closing an idle connection loses nothing.
    if (idles && (connection.isDraining || this.#idleMs >= this.#limits.idleMs)) connection.finish();
    return false;
  }
}
