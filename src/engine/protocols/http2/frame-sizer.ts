import { Timer, type TimerWheel } from '../../base/time/timer-wheel.js';

const MIN_FRAME = 256;
/**
 * If the backend's SETTINGS_INITIAL_WINDOW_SIZE is below this, frames are sent as soon as flow control
 * allows, however small. With such a window, waiting for room for `MIN_FRAME` bytes could delay every frame.
 */
const MIN_INITIAL_WINDOW = 1024;
/**
 * The longest wait for more data or window, plus up to 20 ms of timer granularity. Without a limit, an upload
 * would deadlock with a server that sends WINDOW_UPDATE only once its window is used up.
 */
const WAIT_MS = 80;

/** What the sizer needs of a stream. */
interface SizedStream {
  /**
   * More body data is expected soon: Content-Length has not been reached, or our own receive window cut the
   * latest chunk short.
   */
  readonly expectsMore: boolean;
  pumpQueued(frames: number): void;
}

class Wait extends Timer {
  isForWindow = false;
  isOver = false;

  constructor(override readonly expire: () => void) {
    super();
  }
}

/**
 * Avoids tiny DATA frames on a connection to a backend, because Tomcat treats them as an attack and closes
 * the connection. A stream instead waits up to 100 ms for more window or more data, as in TCP's silly window
 * syndrome avoidance (RFC 9293 §3.8.6.2.1).
 */
export class FrameSizer<S extends SizedStream> {
  readonly #wheel: TimerWheel;
  readonly #peer: { readonly initialWindow: number };
  /** The streams that are waiting. An entry is removed when the stream sends a frame or its wait expires. */
  readonly #waits = new Map<S, Wait>();

  constructor(wheel: TimerWheel, peer: { readonly initialWindow: number }) {
    this.#wheel = wheel;
    this.#peer = peer;
  }

  /**
   * Whether the stream's `left` pending bytes are too few to send, and should be merged with its next chunk.
   */
  shouldCoalesce(stream: S, left: number): boolean {
    return left < MIN_FRAME && stream.expectsMore && this.#wait(stream, false);
  }

  /**
   * Returns the length of the next frame if flow control permits `allowed` of the `left` pending bytes. 0
   * means that the stream must wait.
   */
  lengthOf(stream: S, allowed: number, left: number): number {
    let length = allowed;
    if (allowed < left && this.#peer.initialWindow >= MIN_INITIAL_WINDOW) {
      const part = Math.min(allowed, left - MIN_FRAME);
      if (part >= MIN_FRAME) length = part;
      else if (this.#wait(stream, true)) return 0;
    }
    if (this.#waits.size > 0) this.#endWait(stream);
    return length;
  }

  forEachAwaitingWindow(visit: (stream: S) => void): void {
    for (const [stream, { isForWindow }] of this.#waits) if (isForWindow) visit(stream);
  }

  /** Returns false if the stream has waited long enough. */
  #wait(stream: S, isForWindow: boolean): boolean {
    const wait = this.#waits.get(stream) ?? this.#beginWait(stream);
    wait.isForWindow = isForWindow;
    return !wait.isOver;
  }

  #beginWait(stream: S): Wait {
    const wait = new Wait(() => {
      wait.isOver = true;
      stream.pumpQueued(1);
      if (this.#waits.get(stream) === wait) this.#waits.delete(stream);
    });
    this.#waits.set(stream, wait);
    this.#wheel.arm(wait, WAIT_MS);
    return wait;
  }

  #endWait(stream: S): void {
    const wait = this.#waits.get(stream);
    if (wait) this.#wheel.remove(wait);
    this.#waits.delete(stream);
  }
}
