/** What the names beyond the last row of a table are published as, together. */
export const OTHERS = 'other';

/**
 * Assigns the rows of the shared counters to names. Releasing a name frees its row for another. When all rows
 * are taken, the remaining names share the last one, so the number of series is bounded for any cluster.
 */
export class RowTable {
  readonly #rows = new Map<string, number>();
  /** Of these, those that have a row to themselves. */
  readonly #own = new Map<string, number>();
  readonly #free: number[] = [];
  readonly #shared: number;
  #next: number;

  /** @param first row of the table; it has `size` of them. */
  constructor(first: number, size: number) {
    this.#next = first;
    this.#shared = first + size - 1;
  }

  /**
   * Assigns rows to the names that had none. `isReused` means that the row still has the counts of another
   * name.
   */
  assign(names: Iterable<string>): readonly AssignedRow[] {
    const added: AssignedRow[] = [];
    for (const name of names) {
      if (this.#rows.has(name)) continue;
      // Reuse rows as late as possible, so that work in progress for the previous owner has the most time to
      // finish.
      const freed = this.#next < this.#shared ? undefined : this.#free.shift();
      const row = freed ?? Math.min(this.#next, this.#shared);
      if (freed === undefined && row < this.#shared) this.#next += 1;
      this.#rows.set(name, row);
      if (row !== this.#shared) this.#own.set(name, row);
      added.push({ name, row, isReused: freed !== undefined });
    }
    return added;
  }

  release(names: Iterable<string>): void {
    for (const name of names) {
      const row = this.#rows.get(name);
      this.#rows.delete(name);
      this.#own.delete(name);
      if (row !== undefined && row !== this.#shared) this.#free.push(row);
    }
  }

  all(): ReadonlyMap<string, number> {
    return this.#rows;
  }

  /** Each row once, with the name that it is published by. */
  published(): ReadonlyMap<string, number> {
    const rows = new Map(this.#own);
    return rows.size < this.#rows.size ? rows.set(OTHERS, this.#shared) : rows;
  }
}

export interface AssignedRow {
  readonly name: string;
  readonly row: number;
  readonly isReused: boolean;
}
