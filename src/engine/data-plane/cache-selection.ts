import type { Exchange } from '../exchange/exchange.js';
import { type CacheVerdict, PASS, type ResponseCache } from '../exchange/contracts/response-cache.js';
import type { DeltaCache } from '../time-series/delta-cache.js';

/**
 * Sends range queries to the time series cache if the policy names a provider, and everything else to the object cache.
 */
export class CacheSelection implements ResponseCache {
  readonly #objects: ResponseCache;
  readonly #series: DeltaCache;

  constructor(objects: ResponseCache, series: DeltaCache) {
    this.#objects = objects;
    this.#series = series;
  }

  admit(exchange: Exchange): CacheVerdict {
    const policy = exchange.backend?.policy;
    const verdict = policy?.provider === undefined ? PASS : this.#series.admit(exchange);
    return verdict === PASS ? this.#objects.admit(exchange) : verdict;
  }
}
