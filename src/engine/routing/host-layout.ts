import { HostTable } from './host-table.js';
import type { Leaf, SpecialPaths } from './path-table.js';
import type { PrefixSet } from './prefix-set.js';
import type { VirtualHostTable } from './routing-tables.js';

/** Where the things are that a request looks at on its way from a hostname to a rule. */
export interface HostLayout<R> {
  readonly rows: HostTable<number>;
  /** By row, like the two after it. */
  readonly tables: readonly VirtualHostTable<R>[];
  readonly prefixes: readonly PrefixSet[];
  /** Where the leaves of its prefixes begin. */
  readonly begins: readonly number[];
  readonly leaves: readonly Leaf<R>[];
  /** By row; most have none. */
  readonly special: ReadonlyMap<number, SpecialPaths<R>>;
  /** Number of rows and leaves that nobody finds. */
  readonly unused: number;
}

export function layOut<R>(tables: readonly VirtualHostTable<R>[]): HostLayout<R> {
  let begin = 0;
  return {
    rows: new HostTable(tables.map(({ virtualHost }, row) => [virtualHost.hostname, row] as const)),
    tables,
    prefixes: tables.map(({ paths }) => paths.prefixes),
    begins: tables.map(({ paths }) => (begin += paths.leaves.length) - paths.leaves.length),
    leaves: tables.flatMap(({ paths }) => paths.leaves),
    special: new Map(
      tables.flatMap(({ paths: { special } }, row) => (special ? [[row, special] as const] : [])),
    ),
    unused: 0,
  };
}

/** Less than this is not worth being cleared away. */
const LEAST_CLEARED = 1_024;

/** A copy of a layout in which some hosts change; the layout itself stays as it is. */
export class AmendedLayout<R> {
  readonly #before: HostLayout<R>;
  readonly #rows = new Map<string, number | undefined>();
  readonly #tables: VirtualHostTable<R>[];
  readonly #prefixes: PrefixSet[];
  readonly #begins: number[];
  readonly #leaves: Leaf<R>[];
  readonly #special: Map<number, SpecialPaths<R>>;
  #unused: number;

  constructor(before: HostLayout<R>) {
    this.#before = before;
    this.#tables = [...before.tables];
    this.#prefixes = [...before.prefixes];
    this.#begins = [...before.begins];
    this.#leaves = [...before.leaves];
    this.#special = new Map(before.special);
    this.#unused = before.unused;
  }

  /** Its row stays, and is found no more. */
  remove(hostname: string): void {
    const row = this.#before.rows.get(hostname);
    if (row === undefined) return;
    this.#rows.set(hostname, undefined);
    this.#unused += 1 + this.#roomOf(row);
  }

  set(table: VirtualHostTable<R>): void {
    const { virtualHost, paths } = table;
    const known = this.#before.rows.get(virtualHost.hostname);
    const row = known ?? this.#tables.length;
    if (known === undefined) this.#rows.set(virtualHost.hostname, row);
    this.#begins[row] = this.#place(paths.leaves, known);
    this.#tables[row] = table;
    this.#prefixes[row] = paths.prefixes;
    if (paths.special) this.#special.set(row, paths.special);
    else this.#special.delete(row);
  }

  finish(): HostLayout<R> {
    const rows = this.#rows.size === 0 ? this.#before.rows : this.#before.rows.with(this.#rows);
    if (this.#unused > Math.max(LEAST_CLEARED, this.#leaves.length / 2))
      return layOut([...rows.values()].flatMap((row) => this.#tables[row] ?? []));
    return {
      rows,
      tables: this.#tables,
      prefixes: this.#prefixes,
      begins: this.#begins,
      leaves: this.#leaves,
      special: this.#special,
      unused: this.#unused,
    };
  }

  /** Where the leaves before were when these are as many, else behind all others. Answers where they begin. */
  #place(leaves: readonly Leaf<R>[], row: number | undefined): number {
    const room = row === undefined ? 0 : this.#roomOf(row);
    const isInPlace = row !== undefined && room === leaves.length;
    const begin = isInPlace ? (this.#begins[row] ?? 0) : this.#leaves.length;
    if (!isInPlace) this.#unused += room;
    leaves.forEach((leaf, index) => (this.#leaves[begin + index] = leaf));
    return begin;
  }

  #roomOf(row: number): number {
    return this.#tables[row]?.paths.leaves.length ?? 0;
  }
}
