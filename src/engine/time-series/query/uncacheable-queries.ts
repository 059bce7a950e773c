/** How long a query is not asked in parts again. */
const HOLDS_MS = 60_000;
const MAX_QUERIES = 1000;

interface Uncacheable {
  readonly reason: string;
  readonly endMs: number;
  /** Once may be a fault that passes. */
  readonly isRepeated: boolean;
}

/**
 * Queries that were asked in words of our own and had answers that are of no use, such as buckets of another time zone. Each
 * costs the database twice, so for a while only the client's own request is made.
 */
export class UncacheableQueries {
  readonly #queries = new Map<string, Uncacheable>();

  /** Why a query is left to the backend; undefined when it is not. */
  find(key: string, nowMs: number): string | undefined {
    const uncacheable = this.#queries.get(key);
    return uncacheable?.isRepeated === true && uncacheable.endMs > nowMs ? uncacheable.reason : undefined;
  }

  add(key: string, reason: string, nowMs: number): void {
    const isRepeated = this.#queries.has(key);
    if (this.#queries.size >= MAX_QUERIES) this.#queries.clear();
    this.#queries.set(key, { reason, endMs: nowMs + HOLDS_MS, isRepeated });
  }

  /** It had a response that is of use. */
  remove(key: string): void {
    if (this.#queries.size > 0) this.#queries.delete(key);
  }
}
