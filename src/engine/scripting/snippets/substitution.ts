import { cpuMeter } from '../../../shared/util/cpu-meter.js';

/** Replacements may add this many bytes to one chunk. Past it, the response is aborted. */
const MAX_GROWTH_BYTES = 8 * 1024 * 1024;
/** As in nginx. It also bounds the bytes that are held back between chunks. */
const MAX_SEARCH_BYTES = 255;

interface Pair {
  readonly search: string;
  readonly replacement: string;
}

interface Candidate extends Pair {
  /** The next occurrence in the current text; `Infinity` if there is none. */
  at: number;
}

/** nginx's `sub_filter`: replaces text in a stream of chunks, ignoring ASCII case. Text is bytes in latin-1. */
export class Substitution {
  readonly #isOnce: boolean;
  #candidates: Candidate[];
  /** The end of the previous chunk, which may be the beginning of a match. */
  #held = '';

  constructor(pairs: readonly Pair[], isOnce: boolean) {
    this.#isOnce = isOnce;
    this.#candidates = pairs
      .filter(({ search }) => search !== '' && search.length <= MAX_SEARCH_BYTES)
      .map(({ search, replacement }) => ({ search: foldCase(search), replacement, at: -1 }));
  }

  /** Returns what can be sent now, or undefined if the replacements make it too large. */
  push(chunk: string, isLast: boolean): string | undefined {
    const text = this.#held + chunk;
    const folded = this.#candidates.length > 0 ? foldCase(text) : '';
    for (const candidate of this.#candidates) candidate.at = -1;
    let output = '';
    let done = 0;
    let undecided = isLast ? text.length : this.#firstPartial(folded, 0, text.length);
    for (let next = this.#next(folded, done); next && next.at < undecided; next = this.#next(folded, done)) {
      output += text.slice(done, next.at) + next.replacement;
      if (output.length > text.length + MAX_GROWTH_BYTES) return undefined;
      done = next.at + next.search.length;
      if (this.#isOnce) this.#candidates = this.#candidates.filter(({ search }) => search !== next.search);
      if (!isLast && (this.#isOnce || done > undecided))
        undecided = this.#firstPartial(folded, done, text.length);
    }
    this.#held = text.slice(undecided);
    return output + text.slice(done, undecided);
  }

  #next(folded: string, from: number): Candidate | undefined {
    cpuMeter.charge(this.#candidates.length);
    let first: Candidate | undefined;
    for (const candidate of this.#candidates) {
      if (candidate.at < from) {
        const at = folded.indexOf(candidate.search, from);
        cpuMeter.charge((at < 0 ? folded.length : at) - from);
        candidate.at = at < 0 ? Infinity : at;
      }
      if (candidate.at < (first?.at ?? Infinity)) first = candidate;
    }
    return first;
  }

  /** Where the text ends in an incomplete match. Only that part waits for the next chunk, so events are not delayed. */
  #firstPartial(folded: string, from: number, length: number): number {
    for (let at = Math.max(from, length - MAX_SEARCH_BYTES); at < folded.length; at++) {
      cpuMeter.charge(this.#candidates.length);
      const rest = folded.slice(at);
      if (this.#candidates.some(({ search }) => search.length > rest.length && search.startsWith(rest)))
        return at;
    }
    return length;
  }
}

function foldCase(text: string): string {
  return text.replace(/[A-Z]+/g, (letters) => letters.toLowerCase());
}
