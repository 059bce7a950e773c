import { Timer, type TimerWheel } from '../../base/time/timer-wheel.js';

/** What `SilenceWatch` needs of a backend connection. */
export interface SilentConnection {
  /** The number of socket reads so far. */
  readonly reads: number;
  /** Sends a frame that a live backend acknowledges at once. */
  requestAcknowledgement(): void;
  /** Called when the connection has been silent for too long to get new streams. */
  onSilent(): void;
  /**
   * If the backend's host has stopped sending TCP ACKs, notifies the requests that await a response, so that safe
   * ones can be retried. If no SETTINGS frame has arrived yet, stops waiting for it and sends the queued requests
   * instead.
   */
  probePeer(): void;
  /** How long the socket has delivered none of its queued bytes. See `SocketProgress.stalledMs`. */
  socketStalledMs(): number;
  onUnanswered(): void;
}

const PERIOD_MS = 1_000;
/**
 * The numbers of silent periods after which a connection is probed, gets no new requests, and fails its
 * remaining ones.
 */
const PROBE_AFTER = 1;
const RETIRE_AFTER = 3;
const DESTROY_AFTER = 60;

/**
 * Detects a connection that has received nothing since a request was sent on it, as after the loss of a node
 * or a NAT entry. TCP keep-alive cannot, because it does not run while data is unacknowledged. The watch
 * continues if the client disconnects.
 */
export class SilenceWatch extends Timer {
  readonly #connection: SilentConnection;
  readonly #wheel: TimerWheel;
  /** The number of reads at the latest request, and at the start of the current period. */
  #readsAtRequest = 0;
  #readsBefore = 0;
  #silentPeriods = 0;

  constructor(connection: SilentConnection, wheel: TimerWheel) {
    super();
    this.#connection = connection;
    this.#wheel = wheel;
  }

  /** Arms the timer at most once in a period, however many requests there are. */
  onRequest(): void {
    const { reads } = this.#connection;
    this.#readsAtRequest = reads;
    if (this.dueTick !== 0) return;
    this.#readsBefore = reads;
    this.#silentPeriods = 0;
    this.#wheel.arm(this, PERIOD_MS);
  }

  stop(): void {
    this.#wheel.remove(this);
  }

  override expire(): void {
    const connection = this.#connection;
    const { reads } = connection;
    if (reads !== this.#readsAtRequest) return;
    this.#silentPeriods = reads === this.#readsBefore ? this.#silentPeriods + 1 : 0;
    this.#readsBefore = reads;
    this.#wheel.arm(this, PERIOD_MS);
    if (this.#silentPeriods === PROBE_AFTER) connection.requestAcknowledgement();
    else if (this.#silentPeriods === RETIRE_AFTER) connection.onSilent();
    else if (this.#silentPeriods === DESTROY_AFTER) this.#giveUp();
    if (this.#silentPeriods >= RETIRE_AFTER && this.#silentPeriods < DESTROY_AFTER) connection.probePeer();
  }

  /**
   * Fails the connection, unless the socket is still making progress: the probe may be queued behind an
   * upload that the backend reads slowly.
   */
  #giveUp(): void {
    const stalledPeriods = Math.ceil(this.#connection.socketStalledMs() / PERIOD_MS);
    if (stalledPeriods < DESTROY_AFTER) this.#silentPeriods = Math.max(stalledPeriods, RETIRE_AFTER);
    else this.#connection.onUnanswered();
  }
}
