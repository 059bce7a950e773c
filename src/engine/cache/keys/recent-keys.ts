import { BoundedMap } from '../../../shared/util/collections/bounded-map.js';

const MAX_KEYS = 4096;

/** Remembers keys for a limited time. When it is full, the oldest are evicted. */
export class RecentKeys {
  readonly #ttlMs: number;
  readonly #expiryByKey = new BoundedMap<number>(MAX_KEYS);

  constructor(ttlMs: number) {
    this.#ttlMs = ttlMs;
  }

  add(key: string, nowMs: number, ttlMs = this.#ttlMs): void {
    this.#expiryByKey.set(key, nowMs + ttlMs);
  }

  has(key: string, nowMs: number): boolean {
    const expiry = this.#expiryByKey.get(key);
    if (expiry === undefined) return false;
    if (expiry > nowMs) return true;
    this.#expiryByKey.delete(key);
    return false;
  }
}
