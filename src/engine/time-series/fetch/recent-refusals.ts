import type { CachePolicy } from '../../../shared/ir/cache-policy.js';
import type { CacheReason } from '../../../shared/ir/cache-reasons.js';
import { BoundedMap } from '../../../shared/util/collections/bounded-map.js';

const DEFAULT_HIT_FOR_MISS_MS = 5000;
const MAX_QUERIES = 1000;

/** The queries whose last response could not be shared. For a while, their requests do not wait for each other. */
export class RecentRefusals {
  readonly #refused = new BoundedMap<{ readonly reason: CacheReason; readonly endMs: number }>(MAX_QUERIES);
  readonly #now: () => number;

  constructor(now: () => number) {
    this.#now = now;
  }

  add(key: string, reason: CacheReason, { hitForMissMs = DEFAULT_HIT_FOR_MISS_MS }: CachePolicy): void {
    this.#refused.set(key, { reason, endMs: this.#now() + hitForMissMs });
  }

  find(key: string): CacheReason | undefined {
    const refused = this.#refused.get(key);
    return refused && refused.endMs > this.#now() ? refused.reason : undefined;
  }
}
