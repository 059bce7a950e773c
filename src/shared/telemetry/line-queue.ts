import { threadId } from 'node:worker_threads';

/** The source of a line: the process log, the access log, or the `stdout` tracer. */
export const LOG_KINDS = ['process', 'access', 'spans'] as const;
export type LogKind = (typeof LOG_KINDS)[number];

/** Writes a prefix of `bytes` without blocking, and returns its length. */
export type WriteSome = (bytes: Buffer) => number;

/** A pipe takes a write of up to this size whole or not at all, and never mixes it with that of another process. */
const PIPE_BUF = 4096;
/** The lock is held for one copy, so a longer wait means that its holder was terminated. */
const LOCK_WAIT_MS = 250;
/** The share of the queue that lines about requests may fill. The rest is reserved for the process log. */
const TRAFFIC_SHARE = 7 / 8;
const REWIND_BYTES = 32 * 1024;
const LF = 10;

const APPEND_LOCK = 0;
const WRITE_LOCK = 1;
/** The bytes appended and written since the last rewind, modulo 2^32. */
const APPENDED = 2;
const WRITTEN = 3;
const CELLS_BYTES = 16;
const HEADER_BYTES = CELLS_BYTES + LOG_KINDS.length * BigInt64Array.BYTES_PER_ELEMENT;
const FREE = 0;

/**
 * A bounded queue of lines in shared memory. Any thread appends whole lines, and one thread at a time writes. The
 * position of the writer is shared too, so whichever thread writes next completes a partly written line first.
 */
export class LineQueue {
  readonly #cells: Int32Array;
  /** Both positions as one value, because a thread may be terminated between two stores. */
  readonly #positions: BigInt64Array;
  readonly #dropped: BigInt64Array;
  readonly #ring: Buffer;
  readonly #block = Buffer.allocUnsafeSlow(PIPE_BUF);

  /** `bytes` must be a power of two. */
  static allocate(bytes: number): SharedArrayBuffer {
    return new SharedArrayBuffer(HEADER_BYTES + bytes);
  }

  constructor(memory: SharedArrayBuffer) {
    this.#cells = new Int32Array(memory, 0, CELLS_BYTES / Int32Array.BYTES_PER_ELEMENT);
    this.#positions = new BigInt64Array(memory, APPENDED * Int32Array.BYTES_PER_ELEMENT, 1);
    this.#dropped = new BigInt64Array(memory, CELLS_BYTES, LOG_KINDS.length);
    this.#ring = Buffer.from(memory, HEADER_BYTES);
  }

  get waitingBytes(): number {
    const written = Atomics.load(this.#cells, WRITTEN);
    return (Atomics.load(this.#cells, APPENDED) - written) | 0;
  }

  droppedLines(kind: LogKind): number {
    return Number(Atomics.load(this.#dropped, LOG_KINDS.indexOf(kind)));
  }

  /** Appends all of `lines`, or drops and counts all of them. */
  append(kind: LogKind, lines: string): void {
    const limit = this.#ring.length * (kind === 'process' ? 1 : TRAFFIC_SHARE);
    if (!this.#copyIn(Buffer.from(lines), limit))
      Atomics.add(this.#dropped, LOG_KINDS.indexOf(kind), BigInt(lines.split('\n').length - 1));
  }

  /** Writes the lines that wait now, unless another thread is writing. Returns the number of bytes written. */
  writeTo(write: WriteSome): number {
    if (!this.#tryLock(WRITE_LOCK)) return 0;
    const waiting = this.waitingBytes;
    let total = 0;
    try {
      while (total < waiting) {
        const block = this.#nextBlock(waiting - total);
        const written = write(block);
        Atomics.add(this.#cells, WRITTEN, written);
        total += written;
        if (written < block.length) break;
      }
      if (this.#offsetOf(WRITTEN) >= REWIND_BYTES) this.#rewind();
    } finally {
      this.#unlock(WRITE_LOCK);
    }
    return total;
  }

  /** Frees the locks that a thread held when it was terminated. */
  releaseThread(id: number): void {
    for (const lock of [APPEND_LOCK, WRITE_LOCK])
      if (Atomics.load(this.#cells, lock) === id + 1) this.#unlock(lock);
  }

  /** Returns an empty queue to the start of its ring, so that the rest of the ring takes no memory. */
  #rewind(): void {
    if (!this.#tryLock(APPEND_LOCK)) return;
    try {
      if (this.waitingBytes === 0) Atomics.store(this.#positions, 0, 0n);
    } finally {
      this.#unlock(APPEND_LOCK);
    }
  }

  #copyIn(bytes: Buffer, limit: number): boolean {
    while (!this.#tryLock(APPEND_LOCK)) {
      const holder = Atomics.load(this.#cells, APPEND_LOCK);
      if (holder !== FREE && Atomics.wait(this.#cells, APPEND_LOCK, holder, LOCK_WAIT_MS) === 'timed-out')
        return false;
    }
    try {
      if (this.waitingBytes + bytes.length > limit) return false;
      const beforeWrap = bytes.copy(this.#ring, this.#offsetOf(APPENDED));
      bytes.copy(this.#ring, 0, beforeWrap);
      Atomics.add(this.#cells, APPENDED, bytes.length);
      return true;
    } finally {
      this.#unlock(APPEND_LOCK);
    }
  }

  /** As many whole lines as one atomic write takes, or a part of a longer line. */
  #nextBlock(waiting: number): Buffer {
    const block = this.#block.subarray(0, Math.min(waiting, PIPE_BUF));
    const beforeWrap = this.#ring.copy(block, 0, this.#offsetOf(WRITTEN));
    this.#ring.copy(block, beforeWrap);
    return block.subarray(0, block.lastIndexOf(LF) + 1 || block.length);
  }

  #offsetOf(cell: number): number {
    return Atomics.load(this.#cells, cell) & (this.#ring.length - 1);
  }

  #tryLock(lock: number): boolean {
    return Atomics.compareExchange(this.#cells, lock, FREE, threadId + 1) === FREE;
  }

  #unlock(lock: number): void {
    Atomics.store(this.#cells, lock, FREE);
    Atomics.notify(this.#cells, lock);
  }
}
