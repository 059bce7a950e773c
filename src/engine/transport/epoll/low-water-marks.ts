import { memoryBudget, type MemoryBudget } from '../../../shared/util/memory-budget.js';
import { unsentBytesOf } from '../tcp-info.js';
import type { SystemCalls } from './system-calls.js';

/**
 * The unsent bytes that the kernel accepts for a client. Bytes in flight do not count, so a distant client is not slowed.
 * By default the kernel would accept 4 MiB, and charge them to the container.
 */
export const UNSENT_BYTES = 256 * 1024;
/** Zero stands for the system's `tcp_notsent_lowat`, which is usually unlimited. */
const SYSTEM_MARK = 0;
/** The kernel reports room once less than half of this is unsent. That is enough for 400 µs at 10 Gbit/s. */
const FILE_MARK_BYTES = 1024 * 1024;
const PERIOD_MS = 500;
/** Between two waits a client takes half the mark or more, so this is at least 130 Mbit/s. */
const WAITS_TO_LIFT = 64;
/** Without the mark it takes a third of the send buffer, so this is about the same speed. */
const WAITS_TO_STAY = 4;
/** A client that makes no room for this long is slow. */
const SLOW_MS = 50;
/** The kernel goes on sending after a close, which cannot be observed. It is assumed to take this long. */
const CLOSED_MS = 60_000;

export interface MarkedSocket {
  /** Negative after the socket is closed. */
  readonly fd: number;
}

interface Waits {
  /** In the current period. */
  count: number;
  isLifted: boolean;
  hasFileMark: boolean;
}

/**
 * Manages `TCP_NOTSENT_LOWAT` of the client sockets that have to wait for room. They inherit {@link UNSENT_BYTES} from their
 * listener. The mark costs wake-ups, so it is lifted for as long as a client proves to be fast. It is also lifted for
 * as many slow clients as the budget allows, because a response that the kernel has accepted is safe from timeouts.
 */
export class LowWaterMarks {
  readonly #system: Pick<SystemCalls, 'setOption'>;
  /** At most one entry for each connection that has waited in this period or the last. */
  readonly #sockets = new Map<MarkedSocket, Waits>();
  /** The sockets that wait for room, and since when, the oldest first. */
  readonly #waiting = new Map<MarkedSocket, number>();
  /** The slow sockets without a mark. Each counts in the budget. */
  readonly #large = new Set<MarkedSocket>();
  readonly #budget: MemoryBudget;
  #isScheduled = false;
  #seeksSlow = false;

  constructor(system: Pick<SystemCalls, 'setOption'>, budget = memoryBudget) {
    this.#system = system;
    this.#budget = budget;
  }

  /** Called when the kernel has no room for a write. */
  onWait(socket: MarkedSocket): void {
    if (this.#large.has(socket) || this.#waiting.has(socket)) return;
    this.#waiting.set(socket, performance.now());
    this.#seekSlow();
  }

  /** Called before a socket that has ever waited is closed. */
  onClose(socket: MarkedSocket): void {
    this.#waiting.delete(socket);
    if (!this.#large.delete(socket)) return;
    if (unsentBytesOf(socket.fd) <= UNSENT_BYTES) this.#budget.returnLargeSocket();
    else
      setTimeout(() => {
        this.#budget.returnLargeSocket();
      }, CLOSED_MS).unref();
  }

  /** Called when a socket that had to wait has room again. */
  onRoom(socket: MarkedSocket): void {
    this.#waiting.delete(socket);
    let waits = this.#sockets.get(socket);
    if (!waits) this.#sockets.set(socket, (waits = { count: 0, isLifted: false, hasFileMark: false }));
    const lifts = ++waits.count >= WAITS_TO_LIFT && !waits.isLifted;
    if (lifts || waits.hasFileMark) this.#set(socket, SYSTEM_MARK);
    waits.isLifted ||= lifts;
    waits.hasFileMark = false;
    this.#schedule();
  }

  /**
   * Without a mark, the kernel wakes the worker as soon as a third of the send buffer is free. A mark while a file waits
   * halves the wake-ups. `burstBytes` is what the socket has accepted since it last had to wait. After a short burst, the
   * mark may exceed the system's own, so that the kernel would report room at once, in an endless loop.
   */
  onFileWaits(socket: MarkedSocket, burstBytes: number): void {
    const waits = burstBytes < FILE_MARK_BYTES ? undefined : this.#sockets.get(socket);
    if (!waits?.isLifted) return;
    this.#set(socket, FILE_MARK_BYTES);
    waits.hasFileMark = true;
  }

  #set({ fd }: MarkedSocket, bytes: number): void {
    if (fd >= 0) this.#system.setOption(fd, 'TCP_NOTSENT_LOWAT', bytes);
  }

  #seekSlow(): void {
    if (!this.#seeksSlow) setTimeout(this.#liftSlow, SLOW_MS).unref();
    this.#seeksSlow = true;
  }

  readonly #liftSlow = (): void => {
    this.#seeksSlow = false;
    for (const [socket, sinceMs] of this.#waiting) {
      if (performance.now() - sinceMs < SLOW_MS || !this.#budget.takeLargeSocket()) break;
      this.#waiting.delete(socket);
      this.#large.add(socket);
      this.#set(socket, SYSTEM_MARK);
      this.#schedule();
    }
    if (this.#waiting.size > 0) this.#seekSlow();
  };

  #returnDrained(): void {
    for (const socket of this.#large) {
      if (unsentBytesOf(socket.fd) > UNSENT_BYTES) continue;
      this.#large.delete(socket);
      this.#budget.returnLargeSocket();
      if (!this.#sockets.get(socket)?.isLifted) this.#set(socket, UNSENT_BYTES);
    }
  }

  #schedule(): void {
    if (!this.#isScheduled) setTimeout(this.#endPeriod, PERIOD_MS).unref();
    this.#isScheduled = true;
  }

  readonly #endPeriod = (): void => {
    this.#isScheduled = false;
    for (const [socket, waits] of this.#sockets) {
      if (waits.isLifted && waits.count >= WAITS_TO_STAY) waits.count = 0;
      else {
        if (waits.isLifted && !this.#large.has(socket)) this.#set(socket, UNSENT_BYTES);
        this.#sockets.delete(socket);
      }
    }
    this.#returnDrained();
    if (this.#sockets.size + this.#large.size > 0) this.#schedule();
  };
}
