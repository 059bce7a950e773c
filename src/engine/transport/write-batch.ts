import { atTurnEnd, isTurnEnding, type TurnEndTask } from './turn-end.js';

/** Longer writes are not worth a copy. */
const MAX_BYTES = 4096;
/** What is copied before all of it is written. */
const ARENA_BYTES = 64 * 1024;
/** A turn with fewer writes gains less than the batch costs. */
const WORTHWHILE_WRITES = 8;
/** Writes that are made at once behind such a turn, before it is tried again. */
const SINGLE_WRITES = 64;
const FILL = 0xdb;

/** Whose writes wait. */
export interface BatchedWriter {
  /** One of its waiting writes, `buffer[start, end)`, in their order. False: the bytes are needed for longer. */
  writeBatched(buffer: Buffer, start: number, end: number): boolean;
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
  /** Where writers may leave their bytes: it has written or copied them at the end of each flush. */
  joint: { flush(): void } | undefined = undefined;
  /** Bytes in this buffer stay as they are until the next flush, and are not copied. Their writers keep none of them. */
  steady: Buffer | undefined = undefined;
  readonly #debug: boolean;
  #arena = Buffer.allocUnsafeSlow(ARENA_BYTES);
  #used = 0;
  #isCorked = false;
  #isDue = false;
  /** Writes of this turn. */
  #count = 0;
  /** Writes that are still to be made at once. */
  #singles = 0;
  /** Only the first `#waiting` count: an array that is emptied loses its memory. */
  readonly #writers: (BatchedWriter | undefined)[] = [];
  /** Undefined stands for the arena. */
  readonly #buffers: (Buffer | undefined)[] = [];
  /** Start and end of each. */
  readonly #ranges: number[] = [];
  #waiting = 0;

  /** `debug` fills bytes that were written with 0xDB. */
  constructor({ debug }: { readonly debug: boolean }) {
    this.#debug = debug;
  }

  /** False: these bytes are the writer's to write; what it has here must go before them. */
  add(writer: BatchedWriter, bytes: Buffer, start = 0, end = bytes.length): boolean {
    const length = end - start;
    if (length > MAX_BYTES || !this.#isWorthwhile(length)) return false;
    if (bytes === this.steady) {
      this.#push(writer, bytes, start, end);
      return true;
    }
    if (this.#used + length > ARENA_BYTES) this.flush();
    if (length === bytes.length) this.#arena.set(bytes, this.#used);
    else bytes.copy(this.#arena, this.#used, start, end);
    this.#push(writer, undefined, this.#used, (this.#used += length));
    return true;
  }

  /** As `add`, for bytes that never change: they are not copied. */
  addConstant(writer: BatchedWriter, bytes: Buffer): boolean {
    if (!this.#isWorthwhile(bytes.length)) return false;
    this.#push(writer, bytes, 0, bytes.length);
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

  #push(writer: BatchedWriter, buffer: Buffer | undefined, start: number, end: number): void {
    const place = this.#waiting++;
    this.#writers[place] = writer;
    this.#buffers[place] = buffer;
    this.#ranges[2 * place] = start;
    this.#ranges[2 * place + 1] = end;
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

  /** Everything that waits is written now. */
  flush(): void {
    if (this.#waiting === 0) return;
    let isFree = true;
    for (let i = 0; i < this.#waiting; i++) {
      const writer = this.#writers[i];
      const buffer = this.#buffers[i];
      this.#writers[i] = this.#buffers[i] = undefined;
      const isTaken = writer?.writeBatched(
        buffer ?? this.#arena,
        this.#ranges[2 * i] ?? 0,
        this.#ranges[2 * i + 1] ?? 0,
      );
      if (isTaken === false && buffer === undefined) isFree = false;
    }
    this.#waiting = 0;
    this.joint?.flush();
    if (!isFree) this.#arena = Buffer.allocUnsafeSlow(ARENA_BYTES);
    else if (this.#debug) this.#arena.fill(FILL, 0, this.#used);
    this.#used = 0;
  }
}
