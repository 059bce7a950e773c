import type { CacheKey } from '../stores/cache-key.js';

/** A power of two. */
const BUCKETS = 4096;

/**
 * The flights in progress, by key. A `Map` would allocate a new table every few changes, and its old tables would keep
 * every flight, with its whole exchange, alive until a full garbage collection.
 */
export class OpenFlights<F> {
  readonly #buckets: (Link<F> | undefined)[] = Array.from({ length: BUCKETS }, () => undefined);

  get({ text, hash }: CacheKey): F | undefined {
    let link = this.#buckets[hash & (BUCKETS - 1)];
    while (link && link.text !== text) link = link.next;
    return link?.flight;
  }

  set(key: CacheKey, flight: F): void {
    this.delete(key);
    const at = key.hash & (BUCKETS - 1);
    this.#buckets[at] = { text: key.text, flight, next: this.#buckets[at] };
  }

  delete({ text, hash }: CacheKey): void {
    const at = hash & (BUCKETS - 1);
    let link = this.#buckets[at];
    if (link?.text === text) this.#buckets[at] = link.next;
    else for (; link?.next; link = link.next) if (link.next.text === text) link.next = link.next.next;
  }
}

interface Link<F> {
  readonly text: string;
  readonly flight: F;
  next: Link<F> | undefined;
}
