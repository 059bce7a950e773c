import { interned } from './interned.js';
import { latin1Slice } from './latin1.js';
import { hashAt, KnownBytes } from './known-bytes.js';

/** A power of two. Strings that share a slot evict each other. */
const SLOTS = 1024;
/** The limits for the longest pooled text and for all texts together, in bytes. */
const LONGEST = 4096;
const MAX_POOLED = 524_288;

/** A text, and the bytes it is found by. */
export interface PooledText {
  readonly bytes: KnownBytes;
  readonly text: string;
}

/**
 * Interns strings by their bytes. A repeated string is created and hashed once, which is cheaper than hashing
 * a new one for each map lookup. A string enters the pool when its bytes are seen twice in a row in its slot,
 * so one that never repeats costs only a number and evicts nothing.
 */
export class TextPool {
  readonly #hashes = new Int32Array(SLOTS);
  #texts: (PooledText | undefined)[] = [];
  #size = 0;

  /** The text of `bytes[start, end)`, one character per byte, when it repeats. `view` is of the same bytes. */
  find(bytes: Buffer, view: DataView, start: number, end: number): PooledText | undefined {
    const length = end - start;
    if (length > LONGEST) return undefined;
    const hash = hashAt(view, start, length);
    const slot = hash & (SLOTS - 1);
    const known = this.#texts[slot];
    if (known?.bytes.length === length && known.bytes.isAt(view, start)) return known;
    if (this.#hashes[slot] === hash) {
      const text = interned(latin1Slice(bytes, start, end));
      return this.#keep(slot, { bytes: new KnownBytes(view, start, length), text });
    }
    this.#hashes[slot] = hash;
    return undefined;
  }

  #keep(slot: number, pooled: PooledText): PooledText {
    this.#size += pooled.bytes.length - (this.#texts[slot]?.bytes.length ?? 0);
    if (this.#size > MAX_POOLED) {
      this.#texts = [];
      this.#size = pooled.bytes.length;
    }
    this.#texts[slot] = pooled;
    return pooled;
  }
}
