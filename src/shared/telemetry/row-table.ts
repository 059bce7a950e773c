/** What the names beyond the last row of a table are published as, together. */
export const OTHERS = 'other';

/**
 * A released row is reused after this many others, so that work in progress for its previous owner has time to finish.
 * Waiting longer would make more of the table resident.
 */
const RESTING_ROWS = 1024;

/**
 * Assigns the rows of the shared counters to names. Releasing a name frees its row for another. When all rows
 * are taken, the remaining names share the last one, so the number of series is bounded for any cluster.
 */
export class RowTable {
  /** The names that have a row to themselves. */
  readonly #own = new Map<string, number>();
  readonly #waiting = new Set<string>();
  readonly #free: number[] = [];
  readonly #shared: number;
  #next: number;

  /** @param first row of the table; it has `size` of them. */
  constructor(first: number, size: number) {
    this.#next = first;
    this.#shared = first + size - 1;
  }

  /**
   * Assigns rows to the names that had none, after those that have been waiting for one. `isReused` means that the row
   * still has the counts of another name.
   */
  assign(names: Iterable<string>): readonly AssignedRow[] {
    const added: AssignedRow[] = [];
    for (const name of this.#waiting) {
      if (this.#free.length === 0) break;
      this.#waiting.delete(name);
      added.push(this.#take(name));
    }
    for (const name of names) if (this.rowOf(name) === undefined) added.push(this.#take(name));
    return added;
  }

  release(names: Iterable<string>): void {
    for (const name of names) {
      const row = this.#own.get(name);
      this.#own.delete(name);
      this.#waiting.delete(name);
      if (row !== undefined) this.#free.push(row);
    }
  }

  rowOf(name: string): number | undefined {
    return this.#waiting.has(name) ? this.#shared : this.#own.get(name);
  }

  all(): ReadonlyMap<string, number> {
    return new Map([...this.#own, ...[...this.#waiting].map((name) => [name, this.#shared] as const)]);
  }

  /** The names that share the last row. */
  get waiting(): ReadonlySet<string> {
    return this.#waiting;
  }

  /** Each row once, with the name that it is published by. */
  published(): ReadonlyMap<string, number> {
    const rows = new Map(this.#own);
    return this.#waiting.size > 0 ? rows.set(OTHERS, this.#shared) : rows;
  }

  #take(name: string): AssignedRow {
    const reuses = this.#next === this.#shared || this.#free.length > RESTING_ROWS;
    const freed = reuses ? this.#free.shift() : undefined;
    const row = freed ?? (this.#next < this.#shared ? this.#next++ : this.#shared);
    if (row === this.#shared) this.#waiting.add(name);
    else this.#own.set(name, row);
    return { name, row, isReused: freed !== undefined };
  }
}

export interface AssignedRow {
  readonly name: string;
  readonly row: number;
  readonly isReused: boolean;
}
