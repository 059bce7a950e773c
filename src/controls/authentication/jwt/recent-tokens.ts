import { hashText } from '../../../shared/util/hash.js';

const BITS = 2 ** 20;
/** The filter starts over after this many tokens, so that it mistakes at most 6 % of the new ones for repeated. */
const MAX_TOKENS = BITS / 16;
/** The end of a signature is as good as random. */
const HASHED_CHARACTERS = 16;

/** A Bloom filter of the tokens that a thread has verified. A wrong result costs only time. */
export class RecentTokens {
  readonly #bits = new Int32Array(BITS / 32);
  #count = 0;

  /** Records the token, and returns whether it has been seen before. */
  repeats(token: string): boolean {
    const position = hashText(token.slice(-HASHED_CHARACTERS)) & (BITS - 1);
    const bit = 1 << (position & 31);
    if (((this.#bits[position >> 5] ?? 0) & bit) !== 0) return true;
    if (++this.#count > MAX_TOKENS) {
      this.#bits.fill(0);
      this.#count = 1;
    }
    this.#bits[position >> 5] = (this.#bits[position >> 5] ?? 0) | bit;
    return false;
  }
}
