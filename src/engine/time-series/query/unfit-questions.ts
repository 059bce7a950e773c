/** How long a question is not asked in parts again. */
const HOLDS_MS = 60_000;
const MOST_QUESTIONS = 1000;

interface Unfit {
  readonly reason: string;
  readonly endMs: number;
  /** Once may be a fault that passes. */
  readonly isRepeated: boolean;
}

/**
 * Questions that were asked in words of our own and had answers that are of no use, such as buckets of another time zone. Each
 * costs the database twice, so for a while only the client's own request is made.
 */
export class UnfitQuestions {
  readonly #questions = new Map<string, Unfit>();

  /** Why a question is left to the backend; undefined when it is not. */
  find(key: string, nowMs: number): string | undefined {
    const unfit = this.#questions.get(key);
    return unfit?.isRepeated === true && unfit.endMs > nowMs ? unfit.reason : undefined;
  }

  add(key: string, reason: string, nowMs: number): void {
    const isRepeated = this.#questions.has(key);
    if (this.#questions.size >= MOST_QUESTIONS) this.#questions.clear();
    this.#questions.set(key, { reason, endMs: nowMs + HOLDS_MS, isRepeated });
  }

  /** It had an answer that is of use. */
  remove(key: string): void {
    if (this.#questions.size > 0) this.#questions.delete(key);
  }
}
