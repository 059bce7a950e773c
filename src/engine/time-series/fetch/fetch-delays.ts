import { BoundedMap } from '../../../shared/util/collections/bounded-map.js';

/**
 * How long a fetch may take before a second one starts, in ms: the default without history, the minimum and the
 * maximum.
 */
const DEFAULT_DELAY_MS = 2_000;
const MIN_DELAY_MS = 1_000;
const MAX_DELAY_MS = 30_000;
/** Further delays grow up to this, so that a query recovers soon after a backend that has hung. */
export const MAX_BACKOFF_MS = 5_000;
/** A fetch is late after this many times its usual duration. Each further fetch waits this many times as long. */
const FACTOR = 3;
/** Most fetches of a query are short extensions, so a long one is remembered for a while. */
const DECAY = 0.9;
/** A fetch that a hung backend has finished after all says little about the next one. */
const MAX_GROWTH = 2;
const MAX_QUERIES = 4096;

/** Learns how long the fetches of each query take, so that a query that is always slow is not sent twice. */
export class FetchDelays {
  readonly #usualMs = new BoundedMap<number>(MAX_QUERIES);

  /** @param fetches the number of fetches started so far. */
  delayMs(key: string, fetches: number): number {
    const usualMs = this.#usualMs.get(key);
    const firstMs = usualMs === undefined ? DEFAULT_DELAY_MS : Math.max(MIN_DELAY_MS, FACTOR * usualMs);
    const backoffMs = Math.min(MAX_BACKOFF_MS, firstMs * FACTOR ** (fetches - 1));
    return Math.min(MAX_DELAY_MS, Math.max(firstMs, backoffMs));
  }

  record(key: string, durationMs: number): void {
    const beforeMs = this.#usualMs.get(key) ?? durationMs;
    const limitMs = Math.max(MIN_DELAY_MS, MAX_GROWTH * beforeMs);
    this.#usualMs.set(key, Math.max(Math.min(durationMs, limitMs), DECAY * beforeMs));
  }
}
