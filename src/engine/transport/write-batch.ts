import { atTurnEnd, isTurnEnding, type TurnEndTask } from './turn-end.js';
import { copyBytes } from './copy-bytes.js';
import { expireBytes } from './pool.js';
import type { FileSpan } from './transport.js';

/** Longer writes are not worth a copy. */
const MAX_BYTES = 4096;
/** What the kernel does not accept of a batched file is copied. */
const MAX_FILE_BYTES = 128 * 1024;
/** The number of bytes that are copied before the batch is flushed. */
const ARENA_BYTES = 64 * 1024;
/** With fewer writes in an iteration, batching costs more than it saves. */
const WORTHWHILE_WRITES = 8;
/** The number of unbatched writes after such an iteration, before batching is tried again. */
const SINGLE_WRITES = 64;

/** A connection whose writes are batched. */
export interface BatchedWriter {
  /**
   * Called for each batched write, `buffer[start, end)`, in order. Returns false if the bytes are still needed
   * afterwards.
   */
  writeBatched(buffer: Buffer, start: number, end: number): boolean;
  /** Called in the same order for the bytes `[start, end)` of a file. */
  writeBatchedFile?(fd: number, start: number, end: number): void;
}

/**
 * Batches the small writes of all connections at the end of an event-loop iteration. Each write may wake a
 * process or CPU that has just gone to sleep, whereas consecutive writes wake it only once. Under light load
 * that gains nothing, so writes are made at once.
 *
 * The bytes are copied, so the writer's buffer is free at once, and the copies live until the flush. If the
 * kernel accepts only part of a write, the arena stays with that write and a new one is used.
 */
export class WriteBatch implements TurnEndTask {
  /** A sink to which writers may pass their bytes. It has written or copied them by the end of each flush. */
  joint: { flush(): void } | undefined = undefined;
  /** Bytes in this buffer stay unchanged until the next flush, so they are not copied. Writers must not retain them. */
  steady: Buffer | undefined = undefined;
  #arena = Buffer.allocUnsafeSlow(ARENA_BYTES);
  #used = 0;
  #isCorked = false;
  #isDue = false;
  /** The number of writes in this iteration. */
  #count = 0;
  /** The remaining number of writes to make without batching. */
  #singles = 0;
  /** Only the first `#waiting` entries are valid. The array is not emptied, because that would free its memory. */
  readonly #writers: (BatchedWriter | undefined)[] = [];
  /** Undefined stands for the arena, and a number for a file. */
  readonly #buffers: (Buffer | number | undefined)[] = [];
  /** The start and end offset of each write. */
  readonly #ranges: number[] = [];
  #waiting = 0;

  /** Returns false if the writer must write the bytes itself. Its batched writes must be sent before them. */
  add(writer: BatchedWriter, bytes: Buffer, start = 0, end = bytes.length): boolean {
    const length = end - start;
    if (length > MAX_BYTES || !this.#isWorthwhile(length)) return false;
    if (bytes === this.steady) {
      this.#push(writer, bytes, start, end);
      return true;
    }
    if (this.#used + length > ARENA_BYTES) this.flush();
    if (length === bytes.length) this.#arena.set(bytes, this.#used);
    else copyBytes(bytes, this.#arena, this.#used, start, end);
    this.#push(writer, undefined, this.#used, (this.#used += length));
    return true;
  }

  /** Like `add`, for bytes that never change and therefore are not copied. */
  addConstant(writer: BatchedWriter, bytes: Buffer): boolean {
    if (!this.#isWorthwhile(bytes.length)) return false;
    this.#push(writer, bytes, 0, bytes.length);
    return true;
  }

  /** Like `add`, for bytes of a file. Only a corked batch takes them, because it is flushed before the file can be closed. */
  addFile(writer: BatchedWriter, { fd, offset, length }: FileSpan): boolean {
    if (!this.#isCorked || length === 0 || length > MAX_FILE_BYTES) return false;
    this.#push(writer, fd, offset, offset + length);
    return true;
  }

  /**
   * For callers that know when their work ends. Writes wait for `uncork`, which needs no callback and so is
   * always worthwhile.
   */
  cork(): void {
    this.#isCorked = true;
  }

  uncork(): void {
    this.#isCorked = false;
    this.flush();
  }

  #isWorthwhile(length: number): boolean {
    if (this.#isCorked) return length > 0;
    if (this.#singles > 0) {
      this.#singles--;
      return false;
    }
    return length > 0 && !isTurnEnding();
  }

  #push(writer: BatchedWriter, buffer: Buffer | number | undefined, start: number, end: number): void {
    const position = this.#waiting++;
    this.#writers[position] = writer;
    this.#buffers[position] = buffer;
    this.#ranges[2 * position] = start;
    this.#ranges[2 * position + 1] = end;
    if (this.#isCorked) return;
    if (!this.#isDue) atTurnEnd(this);
    this.#isDue = true;
    this.#count++;
  }

  atTurnEnd(): void {
    this.#isDue = false;
    if (this.#count < WORTHWHILE_WRITES) this.#singles = SINGLE_WRITES;
    this.#count = 0;
    this.flush();
  }

  /** Performs all batched writes now. */
  flush(): void {
    if (this.#waiting === 0) return;
    let isFree = true;
    for (let i = 0; i < this.#waiting; i++) {
      const writer = this.#writers[i];
      const buffer = this.#buffers[i];
      this.#writers[i] = this.#buffers[i] = undefined;
      const start = this.#ranges[2 * i] ?? 0;
      const end = this.#ranges[2 * i + 1] ?? 0;
      if (typeof buffer === 'number') writer?.writeBatchedFile?.(buffer, start, end);
      else if (writer?.writeBatched(buffer ?? this.#arena, start, end) === false && !buffer) isFree = false;
    }
    this.#waiting = 0;
    this.joint?.flush();
    if (!isFree) this.#arena = Buffer.allocUnsafeSlow(ARENA_BYTES);
    else expireBytes(this.#arena, 0, this.#used);
    this.#used = 0;
  }
}
