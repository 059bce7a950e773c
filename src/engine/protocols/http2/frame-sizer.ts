import { Timer, type TimerWheel } from '../../base/time/timer-wheel.js';

const MIN_FRAME = 256;
/** A backend with a smaller initial window has asked for small frames. */
const MIN_INITIAL_WINDOW = 1024;
/** The wheel adds up to 20 ms. Some servers refill only an empty window, so the wait must end. */
const WAIT_MS = 80;

/** What the sizer needs of a stream. */
interface SizedStream {
  /** More of the body is declared, or the gateway's own window has cut off the latest chunk. */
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
 * Avoids tiny DATA frames on one connection to a backend. Tomcat takes them for an attack, and closes the connection. A
 * stream waits up to 100 ms for more window or more data instead, like TCP against the silly window syndrome (RFC 9293
 * §3.8.6.2.1).
 */
export class FrameSizer<S extends SizedStream> {
  readonly #wheel: TimerWheel;
  readonly #peer: { readonly initialWindow: number };
  /** An entry lasts until the stream's next frame, or until its time is over. */
  readonly #waits = new Map<S, Wait>();

  constructor(wheel: TimerWheel, peer: { readonly initialWindow: number }) {
    this.#wheel = wheel;
    this.#peer = peer;
  }

  /** Whether the `left` bytes that the stream has should wait for its next chunk. */
  gathers(stream: S, left: number): boolean {
    return left < MIN_FRAME && stream.expectsMore && this.#wait(stream, false);
  }

  /** The length of the next frame, if there is room for `allowed` of the `left` bytes. 0 means that the stream waits. */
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
