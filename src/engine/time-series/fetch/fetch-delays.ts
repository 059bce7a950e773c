import { BoundedMap } from '../../../shared/util/collections/bounded-map.js';

/**
 * How long a fetch may take before a second one starts, in ms: the default without history, the minimum and the
 * maximum.
 */
const DEFAULT_DELAY_MS = 2_000;
const MIN_DELAY_MS = 1_000;
const MAX_DELAY_MS = 30_000;
/** A fetch is late after this many times its usual duration. Each further fetch waits this many times as long. */
const FACTOR = 3;
/** Most fetches of a query are short extensions, so a long one is remembered for a while. */
const DECAY = 0.9;
const MAX_QUERIES = 4096;

/** Learns how long the fetches of each query take, so that a query that is always slow is not sent twice. */
export class FetchDelays {
  readonly #usualMs = new BoundedMap<number>(MAX_QUERIES);

  /** @param fetches the number of fetches started so far. */
  delayMs(key: string, fetches: number): number {
    const usualMs = this.#usualMs.get(key);
    const firstMs = usualMs === undefined ? DEFAULT_DELAY_MS : Math.max(MIN_DELAY_MS, FACTOR * usualMs);
    return Math.min(MAX_DELAY_MS, firstMs * FACTOR ** (fetches - 1));
  }

  record(key: string, durationMs: number): void {
    const beforeMs = this.#usualMs.get(key) ?? 0;
    this.#usualMs.set(key, Math.max(durationMs, DECAY * beforeMs));
  }
}
