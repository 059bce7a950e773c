import type { SystemCalls } from './system-calls.js';

/** The kernel reports room once less than half of this is unsent. That is enough for 400 µs at 10 Gbit/s. */
const MARK_BYTES = 1024 * 1024;
/** Zero stands for the system's `tcp_notsent_lowat`. */
const DEFAULT_MARK = 0;
/** The longest time that a mark is set, and so the longest delay in noticing the progress of a slow client. */
const MARKED_MS = 250;

export interface MarkedSocket {
  /** Negative after the socket is closed. */
  readonly fd: number;
}

/**
 * Sockets that wait for room during a download. By default, the kernel wakes the worker as soon as a third of the send buffer is
 * free. With `TCP_NOTSENT_LOWAT` it waits until the buffer is nearly empty, which halves the wake-ups. The option also limits
 * writes, so it is set only while the socket waits.
 */
export class LowWaterMarks {
  readonly #system: SystemCalls;
  /** At most one entry for each connection of the last {@link MARKED_MS}. */
  readonly #sockets = new Set<MarkedSocket>();
  #isScheduled = false;

  constructor(system: SystemCalls) {
    this.#system = system;
  }

  /**
   * `burstBytes` is what the socket has accepted since it last had to wait. After a short burst, the mark gains nothing. It may
   * even exceed the system's own, so that the kernel would report room at once, in an endless loop.
   */
  set(socket: MarkedSocket, burstBytes: number): void {
    if (burstBytes < MARK_BYTES) return;
    if (this.#system.setOption(socket.fd, 'TCP_NOTSENT_LOWAT', MARK_BYTES) !== 0) return;
    this.#sockets.add(socket);
    if (!this.#isScheduled) setTimeout(this.#clearAll, MARKED_MS).unref();
    this.#isScheduled = true;
  }

  /** If the socket has room without the mark, the kernel reports that at once. */
  clear(socket: MarkedSocket): void {
    if (this.#sockets.size > 0 && this.#sockets.delete(socket) && socket.fd >= 0)
      this.#system.setOption(socket.fd, 'TCP_NOTSENT_LOWAT', DEFAULT_MARK);
  }

  readonly #clearAll = (): void => {
    this.#isScheduled = false;
    for (const socket of this.#sockets) this.clear(socket);
  };
}
