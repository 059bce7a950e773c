import { BoundedMap } from '../../../shared/util/collections/bounded-map.js';
import { lengthOf, type StepRange } from '../step-grid.js';
import { FILL_EMPTY_COLUMN, METRICSQL, ROW_BUDGET, TOO_MANY_ROWS } from '../series.js';

/** How long such a query is not split again. */
const HOLDS_MS = 60_000;
/** These reasons are not transient, so one occurrence suffices and counts for longer. */
const CERTAIN = new Set([ROW_BUDGET, METRICSQL, FILL_EMPTY_COLUMN, TOO_MANY_ROWS]);
const CERTAIN_MS = 600_000;
const MAX_QUERIES = 1000;

interface Uncacheable {
  readonly reason: string;
  readonly endMs: number;
  /** Shorter windows of the query are not affected. */
  readonly minSteps: number;
  /** A single occurrence may be a transient failure. */
  readonly isRepeated: boolean;
}

/**
 * Queries whose rewritten form returned an unusable response, such as buckets in another time zone. Each such
 * attempt doubles the load on the database, so for a while only the client's own request is sent.
 */
export class UncacheableQueries {
  readonly #queries = new BoundedMap<Uncacheable>(MAX_QUERIES);

  /** Returns why a query is passed to the backend uncached, or undefined if it is not. */
  find(key: string, steps: StepRange, nowMs: number): string | undefined {
    const uncacheable = this.#entryFor(key, steps);
    return uncacheable?.isRepeated === true && uncacheable.endMs > nowMs ? uncacheable.reason : undefined;
  }

  add(key: string, steps: StepRange, reason: string, nowMs: number): void {
    const isCertain = CERTAIN.has(reason);
    this.#queries.set(key, {
      reason,
      endMs: nowMs + (isCertain ? CERTAIN_MS : HOLDS_MS),
      minSteps: reason === TOO_MANY_ROWS ? lengthOf(steps) : 0,
      isRepeated: isCertain || this.#entryFor(key, steps) !== undefined,
    });
  }

  /** Called when the query returned a usable response. */
  remove(key: string, steps: StepRange): void {
    if (this.#queries.size > 0 && this.#entryFor(key, steps)) this.#queries.delete(key);
  }

  #entryFor(key: string, steps: StepRange): Uncacheable | undefined {
    const uncacheable = this.#queries.get(key);
    return uncacheable && lengthOf(steps) >= uncacheable.minSteps ? uncacheable : undefined;
  }
}
