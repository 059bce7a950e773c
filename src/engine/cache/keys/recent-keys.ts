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
    this.#expiryByKey.set(key, Math.max(nowMs + ttlMs, this.#expiryByKey.get(key) ?? 0));
  }

  delete(key: string): void {
    if (this.#expiryByKey.size > 0) this.#expiryByKey.delete(key);
  }

  has(key: string, nowMs: number): boolean {
    // A lookup hashes the key, even in an empty map.
    const expiry = this.#expiryByKey.size > 0 ? this.#expiryByKey.get(key) : undefined;
    if (expiry === undefined) return false;
    if (expiry > nowMs) return true;
    this.#expiryByKey.delete(key);
    return false;
  }
}
