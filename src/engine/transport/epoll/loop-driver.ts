/** How a reactor and Node's event loop share their thread. */
import type { HandleBindings, TcpHandle } from '../handle/handle-bindings.js';
import type { LibuvLoop } from './libuv-loop.js';

/** A way through libuv costs ten times a look for more events: up to so many are handled while it has work. */
const EVENTS_OF_A_TURN = 64;
const LONGEST_TIMER_MS = 2 ** 31 - 1;
const NO_ROOM = Buffer.alloc(0);

/** Waits for events up to the timeout (-1: forever), handles them, and returns their number. */
export type Poll = (timeoutMs: number) => number;

/** It keeps the thread alive until it is stopped, which closes the epoll instance. */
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
  /** A loop that nothing keeps alive would say that it has no time to wait. */
  readonly #alive = setInterval(() => undefined, LONGEST_TIMER_MS);
  #isLibuvReady = false;
  #isStopped = false;

  /** Only one can wait for a thread. */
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

  /** Of libuv's descriptor. */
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
      // Not before: libuv would have an immediate to run, and no time to wait.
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
 * For a second reactor of a thread: its epoll instance is one descriptor in libuv's. A stream that is given no room to read
 * into says that it is readable (`UV_ENOBUFS`) and reads nothing.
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

  /** 0 or a negative errno. */
  open(epoll: number): number {
    return this.#handle.open(epoll) || this.#handle.readStart();
  }

  stop(): void {
    this.#isStopped = true;
    this.#handle.close(() => undefined);
  }
}
