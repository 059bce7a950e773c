export interface LeadingCount {
  readonly name: string;
  readonly count: number;
}

interface Counter {
  count: number;
  /** The most occurrences that the name can have had before it got this counter. */
  readonly missed: number;
}

/**
 * Finds the most frequent names of a stream in bounded memory, with a variant of lossy counting. Counts are exact up to
 * twice `size` different names. Beyond that they are lower bounds, too low by at most the total divided by `size`. A name
 * loses occurrences only when it is evicted, so the count of one that always leads stays exact.
 */
export class LeadingCounts {
  readonly #size: number;
  readonly #counters = new Map<string, Counter>();
  /** No name without a counter has occurred more often. */
  #floor = 0;

  constructor(size: number) {
    this.#size = size;
  }

  add(name: string, count = 1): void {
    const counter = this.#counters.get(name);
    if (counter) counter.count += count;
    else this.#counters.set(name, { count, missed: this.#floor });
    if (this.#counters.size > 2 * this.#size) this.#shrink();
  }

  /** The highest count first. */
  list(): readonly LeadingCount[] {
    return Array.from(this.#counters, ([name, { count }]) => ({ name, count })).sort(byCount);
  }

  #shrink(): void {
    const highest = Array.from(this.#counters.values(), ({ count, missed }) => count + missed);
    this.#floor = highest.sort((a, b) => b - a)[this.#size] ?? 0;
    for (const [name, { count, missed }] of this.#counters)
      if (count + missed <= this.#floor) this.#counters.delete(name);
  }
}

/** Equal counts are ordered by name, so that the order does not depend on timing. */
export function byCount(a: LeadingCount, b: LeadingCount): number {
  return b.count - a.count || a.name.localeCompare(b.name);
}
