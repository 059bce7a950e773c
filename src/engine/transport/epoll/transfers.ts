/**
 * Batches the reads or writes of many sockets into one `io_submit` call, which completes them synchronously
 * on non-blocking sockets. Unlike io_uring, it is allowed by the usual seccomp profiles of containers.
 */
import { constants } from 'node:os';

import type { DescriptorSet } from './descriptor-set.js';
import type { Pinned, SystemCalls } from './system-calls.js';

export const READ = 0;
export const WRITE = 1;
export const MAX_TRANSFERS = 64;
/** The result of a transfer that the system did not start. The caller must perform it instead. */
export const NOT_DONE = -0x10000;

/** The size of an `iocb` in 32-bit words. The first word is user data. */
const BLOCK_WORDS = 16;
const OPERATION = 4;
const DESCRIPTOR = 5;
const ADDRESS = 6;
const LENGTH = 8;

/**
 * Passes memory addresses to the kernel. Each is checked against its buffer, which is referenced until the transfer
 * ends.
 */
export class Transfers {
  /** Permanently false once the system has refused batched transfers. */
  isAvailable = true;
  readonly #system: SystemCalls;
  readonly #descriptors: DescriptorSet;
  readonly #blocks = new Int32Array(MAX_TRANSFERS * BLOCK_WORDS);
  readonly #pointers: Pinned<BigUint64Array>;
  readonly #completions: Pinned<Int32Array>;
  readonly #results = new Int32Array(MAX_TRANSFERS);
  readonly #held: (Buffer | undefined)[] = [];
  #ring: CompletionRing | undefined = undefined;
  #ringContext = 0;
  #count = 0;

  constructor(system: SystemCalls, descriptors: DescriptorSet) {
    this.#system = system;
    this.#descriptors = descriptors;
    const first = system.pin(this.#blocks).address;
    this.#pointers = system.pin(
      BigUint64Array.from({ length: MAX_TRANSFERS }, (_, position) =>
        BigInt(first + 4 * BLOCK_WORDS * position),
      ),
    );
    this.#completions = system.pin(new Int32Array(MAX_TRANSFERS * COMPLETION_WORDS));
  }

  /** Add at most one transfer per socket. After a short write, a second one would leave a gap in the stream. */
  add(fd: number, buffer: Buffer, start: number, end: number): void {
    if (this.#count === MAX_TRANSFERS) throw new RangeError('too many transfers');
    const address = this.#system.addressOf(buffer, start, end);
    const blocks = this.#blocks;
    const at = this.#count * BLOCK_WORDS;
    blocks[at] = this.#count;
    blocks[at + DESCRIPTOR] = fd;
    blocks[at + ADDRESS] = address;
    blocks[at + ADDRESS + 1] = address / 2 ** 32;
    blocks[at + LENGTH] = end - start;
    this.#held[this.#count++] = buffer;
  }

  /** Returns each transfer's result: a byte count, a negative errno or {@link NOT_DONE}. Valid until the next call. */
  submit(operation: typeof READ | typeof WRITE): Int32Array {
    const count = this.#count;
    for (let position = 0; position < count; position++) {
      this.#blocks[position * BLOCK_WORDS + OPERATION] = operation;
      this.#results[position] = NOT_DONE;
    }
    this.#count = 0;
    if (this.#descriptors.ioContext === 0) this.#open();
    const context = this.#descriptors.ioContext;
    if (context !== 0) this.#collect(context, this.#system.submit(context, this.#pointers, count));
    for (let position = 0; position < count; position++) this.#held[position] = undefined;
    return this.#results;
  }

  /** A machine has a limited number of contexts (`fs.aio-max-nr`), so one is allocated only under load. */
  #open(): void {
    const context = this.#system.createIoContext(MAX_TRANSFERS);
    if (context > 0) this.#descriptors.ioContext = context;
    // Only Linux itself has this ring. gVisor accepts the calls, but fails each transfer on a socket with ESPIPE.
    this.isAvailable =
      context > 0 &&
      this.#ringOf(context) !== undefined &&
      this.#system.complete(context, this.#completions, 0) === 0;
    if (!this.isAvailable) this.#descriptors.closeIoContext();
  }

  /** The ring of a different context may have been unmapped. */
  #ringOf(context: number): CompletionRing | undefined {
    if (context !== this.#ringContext) this.#ring = CompletionRing.of(this.#system, context);
    this.#ringContext = context;
    return this.#ring;
  }

  #collect(context: number, submitted: number): void {
    if (submitted < 0) this.isAvailable = false;
    const completions = this.#completions.view;
    for (let left = submitted - (this.#ringOf(context)?.take(this.#results) ?? 0); left > 0;) {
      const count = this.#system.complete(context, this.#completions, left);
      if (count === -constants.errno.EINTR) continue;
      if (count < 0) {
        // The number of transferred bytes is unknown.
        this.#results.fill(count, 0, submitted);
        this.isAvailable = false;
        return;
      }
      for (let at = 0; at < count * COMPLETION_WORDS; at += COMPLETION_WORDS)
        this.#results[completions[at] ?? 0] = completions[at + RESULT] ?? 0;
      left -= count;
    }
  }
}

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
const COMPLETION_WORDS = 8;
const RESULT = 4;

/**
 * Reads the results of transfers directly from the kernel's ring, whose address is the context ID. This saves an
 * `io_getevents` call. The memory is unmapped when the context is destroyed.
 */
class CompletionRing {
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
