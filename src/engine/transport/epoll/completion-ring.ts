import type { SystemCalls } from './system-calls.js';

/** The header of an `aio_ring`, in words of 32 bits. */
const PLACES = 1;
const HEAD = 2;
const TAIL = 3;
const MAGIC = 4;
const INCOMPATIBLE = 6;
const HEADER_BYTES = 7;
const HEADER_WORDS = 8;
const RING_MAGIC = 0xa10a10a1 | 0;

/** An `io_event`. Its first word is the index of the transfer. */
export const COMPLETION_WORDS = 8;
export const RESULT = 4;

/**
 * Reads the results of transfers directly from the kernel's ring, whose address is the context ID. This saves an
 * `io_getevents` call. The memory is unmapped when the context is destroyed.
 */
export class CompletionRing {
  readonly #words: Int32Array;

  private constructor(words: Int32Array) {
    this.#words = words;
  }

  /** Returns undefined if the ring has a different layout, as in a sandbox that emulates the kernel. */
  static of(system: SystemCalls, context: number): CompletionRing | undefined {
    const header = system.wordsAt(context, HEADER_WORDS);
    const isKnown =
      header[MAGIC] === RING_MAGIC && header[INCOMPATIBLE] === 0 && header[HEADER_BYTES] === 4 * HEADER_WORDS;
    if (!isKnown) return undefined;
    return new CompletionRing(
      system.wordsAt(context, HEADER_WORDS + (header[PLACES] ?? 0) * COMPLETION_WORDS),
    );
  }

  /** Moves all available completions to their indexes in `results`, and returns their number. */
  take(results: Int32Array): number {
    const words = this.#words;
    const positions = words[PLACES] ?? 0;
    const tail = words[TAIL] ?? 0;
    let count = 0;
    for (let head = words[HEAD] ?? 0; head !== tail; head = head + 1 === positions ? 0 : head + 1, count++) {
      const at = HEADER_WORDS + head * COMPLETION_WORDS;
      results[words[at] ?? 0] = words[at + RESULT] ?? 0;
    }
    words[HEAD] = tail;
    return count;
  }
}
