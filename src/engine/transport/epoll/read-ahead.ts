import { WOULD_BLOCK } from './system-calls.js';
import { MAX_TRANSFERS, NOT_DONE, READ, type Transfers } from './transfers.js';

/** The read-ahead limit for one socket. Longer reads are not worth the copy. */
export const AHEAD_BYTES = 4096;
/** Fewer reads than this are cheaper to make individually. */
export const MIN_READERS = 6;

export interface PreliminaryReader {
  readonly fd: number;
  /**
   * The result of a read into `buffer` at `start`. The bytes stay there until the reader has been notified of
   * its events.
   */
  takeAhead(buffer: Buffer, start: number, result: number): void;
}

/** Reads all ready sockets at once, before their handlers provide a buffer. */
export class ReadAhead {
  readonly readBuffer = Buffer.allocUnsafeSlow(MAX_TRANSFERS * AHEAD_BYTES);
  readonly #transfers: Transfers;
  readonly #readers: (PreliminaryReader | undefined)[] = [];
  #count = 0;

  constructor(transfers: Transfers) {
    this.#transfers = transfers;
  }

  add(reader: PreliminaryReader): void {
    this.#readers[this.#count++] = reader;
  }

  read(): void {
    const results = this.#submit();
    for (let position = 0; position < this.#count; position++) {
      const result = results?.[position] ?? NOT_DONE;
      if (result !== NOT_DONE && result !== WOULD_BLOCK)
        this.#readers[position]?.takeAhead(this.readBuffer, position * AHEAD_BYTES, result);
      this.#readers[position] = undefined;
    }
    this.#count = 0;
  }

  #submit(): Int32Array | undefined {
    const transfers = this.#transfers;
    if (this.#count < MIN_READERS || !transfers.isAvailable) return undefined;
    for (let position = 0; position < this.#count; position++)
      transfers.add(
        this.#readers[position]?.fd ?? -1,
        this.readBuffer,
        position * AHEAD_BYTES,
        (position + 1) * AHEAD_BYTES,
      );
    return transfers.submit(READ);
  }
}
