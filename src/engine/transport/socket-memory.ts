/** Whether the container has room for larger socket buffers. The room is its limit less everything that is not a socket. */
import { totalmem } from 'node:os';
import { memoryBudget } from '../../shared/util/memory-budget.js';
import {
  cgroupDirectory,
  type ContainerMemory,
  readContainerMemory,
} from '../../shared/util/process/container-memory.js';
import { processLimits } from '../../shared/util/process/process-limits.js';

/** Shares of the room. Granted buffers cannot be taken back, so the rest is for later transfers and for a growing cache. */
const SHARE = { growth: 2 / 5, reserve: 1 / 8, withReserve: 7 / 8 };
/** Above this share of a node's memory, the default `tcp_mem` slows every connection on the node. */
const NODE_SHARE = 1 / 16;
/** How long a reading is used, while sockets have little of the room and otherwise. */
const READING_MS = { calm: 1_000, busy: 100 };

/** This thread's view of the socket memory of the process. */
export class SocketMemory {
  /** Is given the bytes in the watched sockets. */
  readonly #read: (queuedBytes: number) => ContainerMemory;
  readonly #nodeBytes = totalmem() * NODE_SHARE;
  #roomBytes = 0;
  /** What the kernel charges beyond the watched sockets, such as the unsent data of closed ones. */
  #otherBytes = 0;
  #readAt = -Infinity;

  constructor(read = memoryReader()) {
    this.#read = read;
  }

  /** Whether any socket may have `bytes` more. */
  hasRoom(bytes: number): boolean {
    return this.#claimedBytes() + bytes < this.#growthBytes();
  }

  /** The same for a socket that a small buffer would slow down. */
  hasReserve(bytes: number): boolean {
    return (
      this.#claimedBytes() + bytes < this.#roomBytes * SHARE.withReserve &&
      memoryBudget.socketBytes('reserved') + bytes < this.#roomBytes * SHARE.reserve
    );
  }

  /** Whether the buffers are not only large, but filling. Only that justifies a limit that may drop a segment. */
  get isFilling(): boolean {
    return (
      this.#roomBytes !== 0 && memoryBudget.socketBytes('queued') + this.#otherBytes > this.#growthBytes() / 2
    );
  }

  #growthBytes(): number {
    return Math.min(this.#roomBytes * SHARE.growth, this.#nodeBytes);
  }

  #claimedBytes(): number {
    const claimed = memoryBudget.socketBytes('claimed');
    const isCalm = claimed + this.#otherBytes < this.#growthBytes() / 8;
    const now = performance.now();
    if (now - this.#readAt >= (isCalm ? READING_MS.calm : READING_MS.busy)) {
      const queued = memoryBudget.socketBytes('queued');
      const { availableBytes, socketBytes } = this.#read(queued);
      this.#roomBytes = Math.max(availableBytes + socketBytes, 1);
      this.#otherBytes = Math.max(socketBytes - claimed, 0);
      this.#readAt = now;
    }
    return claimed + this.#otherBytes;
  }
}

/** Without a limit in cgroup v2, the figures are those of the process. */
function memoryReader(): (queuedBytes: number) => ContainerMemory {
  const directory = cgroupDirectory();
  const { memoryBytes: limitBytes } = processLimits();
  return (socketBytes) =>
    (directory === undefined ? undefined : readContainerMemory(directory)) ?? {
      limitBytes,
      socketBytes,
      availableBytes: limitBytes - process.memoryUsage.rss() - socketBytes,
    };
}

export const socketMemory = new SocketMemory();
