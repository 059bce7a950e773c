/** One part of the tail's history: a queue for each namespace, within one budget. */
import { sum } from '../../shared/util/collections/collections.js';

export interface QueuedItem {
  readonly untilMs: number;
  readonly bytes: string;
}

interface Queue {
  readonly items: QueuedItem[];
  size: number;
  evictedUntilMs: number;
}

/** What V8 needs for an item beside its text: an object, a number, the head of a string and a slot in an array. */
const ITEM_OVERHEAD = 112;

/** If the budget is exceeded, the largest queues lose their oldest items. A queue within an equal share never does. */
export class FairQueues {
  readonly #budget: number;
  readonly #queues = new Map<string, Queue>();
  /** Of the queues that have become empty. */
  #evictedUntilMs = 0;

  constructor(budget: number) {
    this.#budget = budget;
  }

  /** Call {@link trim} after a batch. */
  add(namespace: string, { untilMs, bytes }: QueuedItem): void {
    const evictedUntilMs = this.#evictedUntilMs;
    const queue = this.#queues.getOrInsertComputed(namespace, () => ({ items: [], size: 0, evictedUntilMs }));
    queue.items.push({ untilMs, bytes });
    queue.size += bytes.length + ITEM_OVERHEAD;
  }

  /** Evicts what exceeds the budget, and what is older than `oldestMs`. */
  trim(oldestMs: number): void {
    const share = this.#share();
    for (const [namespace, queue] of this.#queues) {
      let evicted = 0;
      for (const { untilMs, bytes } of queue.items) {
        if (queue.size <= share && untilMs >= oldestMs) break;
        evicted += 1;
        queue.size -= bytes.length + ITEM_OVERHEAD;
        queue.evictedUntilMs = Math.max(queue.evictedUntilMs, untilMs);
      }
      if (evicted > 0) queue.items.splice(0, evicted);
      if (queue.items.length > 0) continue;
      this.#queues.delete(namespace);
      this.#evictedUntilMs = Math.max(this.#evictedUntilMs, queue.evictedUntilMs);
    }
  }

  /** Of one namespace, or of all. */
  items(namespace: string | undefined): readonly QueuedItem[] {
    return this.#select(namespace).flatMap(({ items }) => items);
  }

  /** Nothing after this time was evicted. */
  evictedUntilMs(namespace: string | undefined): number {
    const queues = this.#select(namespace);
    const ofEmpty = namespace !== undefined && queues.length > 0 ? 0 : this.#evictedUntilMs;
    return queues.reduce((latest, queue) => Math.max(latest, queue.evictedUntilMs), ofEmpty);
  }

  #select(namespace: string | undefined): readonly Queue[] {
    if (namespace === undefined) return [...this.#queues.values()];
    const queue = this.#queues.get(namespace);
    return queue ? [queue] : [];
  }

  /** Max-min fairness: the larger queues divide equally what the smaller ones leave. */
  #share(): number {
    const sizes = Array.from(this.#queues.values(), ({ size }) => size);
    if (sum(sizes) <= this.#budget) return Infinity;
    let left = this.#budget;
    for (const [index, size] of sizes.sort((a, b) => a - b).entries()) {
      const share = left / (sizes.length - index);
      if (size > share) return share;
      left -= size;
    }
    return Infinity;
  }
}
