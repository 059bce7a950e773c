/** How a reactor and Node's event loop share their thread. */
import type { HandleBindings, TcpHandle } from '../handle/handle-bindings.js';
import type { LibuvLoop } from './libuv-loop.js';

/**
 * A libuv iteration costs ten times as much as another poll, so up to this many events are handled while libuv has
 * work.
 */
const EVENTS_OF_A_TURN = 64;
const LONGEST_TIMER_MS = 2 ** 31 - 1;
const NO_ROOM = Buffer.alloc(0);

/** Waits for events up to the timeout (-1: forever), handles them, and returns their number. */
export type Poll = (timeoutMs: number) => number;

/** A driver keeps the thread alive until it is stopped, which closes the epoll instance. */
export interface LoopDriver {
  stop(): void;
}

/**
 * The reactor does all the polling. libuv's epoll instance is one descriptor in the reactor's, and libuv runs
 * when that is readable, a timer is due or an immediate is set. Waking the thread for a request costs one
 * system call, compared with four and a callback through libuv.
 */
export class HostDriver implements LoopDriver {
  static #isTaken = false;
  serial = 0;
  readonly #loop: LibuvLoop;
  readonly #poll: Poll;
  readonly #close: () => void;
  /** Without an active handle, the loop would always report a timeout of zero. */
  readonly #alive = setInterval(() => undefined, LONGEST_TIMER_MS);
  #isLibuvReady = false;
  #isStopped = false;

  /** Only one driver can poll for a thread. */
  static get isTaken(): boolean {
    return HostDriver.#isTaken;
  }

  constructor(loop: LibuvLoop, poll: Poll, close: () => void) {
    HostDriver.#isTaken = true;
    this.#loop = loop;
    this.#poll = poll;
    this.#close = close;
    setImmediate(this.#drive);
  }

  /** Handles the events of libuv's descriptor. */
  onEvents(): void {
    this.#isLibuvReady = true;
  }

  stop(): void {
    HostDriver.#isTaken = false;
    this.#isStopped = true;
    clearInterval(this.#alive);
    this.#close();
  }

  readonly #drive = (): void => {
    try {
      this.#isLibuvReady = false;
      this.#loop.beginWaiting();
      for (let left = EVENTS_OF_A_TURN; left > 0 && !this.#isStopped;) left = this.#handleSome(left);
    } finally {
      // Scheduled only now, because a pending immediate would make libuv report a timeout of zero.
      if (!this.#isStopped) setImmediate(this.#drive);
    }
  };

  /** Returns how many more events may be handled before libuv runs. */
  #handleSome(left: number): number {
    const timeoutMs = this.#loop.timeoutMs();
    const count = this.#poll(timeoutMs);
    if (count <= 0 || this.#isLibuvReady) return 0;
    this.#loop.runTicks();
    return timeoutMs === 0 ? left - count : left;
  }
}

/**
 * Drives a second reactor in a thread, whose epoll instance is one descriptor in libuv's. A stream that is given no
 * room to read into reports readability (`UV_ENOBUFS`) without reading anything.
 */
export class GuestDriver implements LoopDriver {
  readonly #handle: TcpHandle;
  #isStopped = false;

  constructor(bindings: HandleBindings, poll: Poll) {
    this.#handle = new bindings.TCP(bindings.socketType);
    this.#handle.onread = () => {
      for (let left = EVENTS_OF_A_TURN; left > 0 && !this.#isStopped;) {
        const count = poll(0);
        left = count > 0 ? left - count : 0;
      }
      return undefined;
    };
    this.#handle.useUserBuffer(NO_ROOM);
  }

  /** Returns 0 or a negative errno. */
  open(epoll: number): number {
    return this.#handle.open(epoll) || this.#handle.readStart();
  }

  stop(): void {
    this.#isStopped = true;
    this.#handle.close(() => undefined);
  }
}
