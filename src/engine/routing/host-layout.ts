import { HostTable } from './host-table.js';
import type { Leaf, PathMatcher } from './path-table.js';
import type { PrefixSet } from './prefix-set.js';
import type { VirtualHostTable } from './virtual-host-table.js';

/**
 * The arrays that a request reads on its way from a hostname to a rule. The next version shares the arrays
 * and only appends to them, so a change copies nothing and this version stays valid.
 */
export interface HostLayout<R> {
  readonly rows: HostTable<number>;
  /** Indexed by row, like the next two fields. */
  readonly tables: VirtualHostTable<R>[];
  readonly prefixes: PrefixSet[];
  /** The index at which the leaves of each row's prefixes begin. */
  readonly begins: number[];
  readonly leaves: Leaf<R>[];
  /** Indexed by row. Most rows have none. */
  readonly special: Map<number, PathMatcher<R>>;
  /** Number of rows and leaves that this version finds. */
  readonly used: number;
}

/** The maximum amount of unreachable entries, as a share of those in use. */
const MAX_UNUSED = 0.5;

export function layOut<R>(tables: readonly VirtualHostTable<R>[]): HostLayout<R> {
  let begin = 0;
  const leaves = tables.flatMap(({ paths }) => paths.leaves);
  return {
    rows: new HostTable(tables.map(({ virtualHost }, row) => [virtualHost.hostname, row] as const)),
    tables: [...tables],
    prefixes: tables.map(({ paths }) => paths.prefixes),
    begins: tables.map(({ paths }) => (begin += paths.leaves.length) - paths.leaves.length),
    leaves,
    special: new Map(
      tables.flatMap(({ paths: { special } }, row) => (special ? [[row, special] as const] : [])),
    ),
    used: tables.length + leaves.length,
  };
}

/** Returns the next version. `changes` are keyed by hostname, and undefined removes the host. */
export function updateLayout<R>(
  before: HostLayout<R>,
  changes: ReadonlyMap<string, VirtualHostTable<R> | undefined>,
): HostLayout<R> {
  const { tables, leaves } = before;
  const changedRows = new Map<string, number | undefined>();
  let { used } = before;
  for (const [hostname, table] of changes) {
    const known = before.rows.get(hostname);
    used += roomOf(table) - roomOf(known === undefined ? undefined : tables[known]);
    changedRows.set(hostname, table && append(before, table));
  }
  const rows = before.rows.with(changedRows);
  if (tables.length + leaves.length - used <= used * MAX_UNUSED) return { ...before, rows, used };
  return layOut([...rows.values()].flatMap((row) => tables[row] ?? []));
}

/** Returns the row of the appended table. */
function append<R>(layout: HostLayout<R>, table: VirtualHostTable<R>): number {
  const { paths } = table;
  const row = layout.tables.push(table) - 1;
  layout.prefixes.push(paths.prefixes);
  layout.begins.push(layout.leaves.length);
  for (const leaf of paths.leaves) layout.leaves.push(leaf);
  if (paths.special) layout.special.set(row, paths.special);
  return row;
}

function roomOf(table: VirtualHostTable<unknown> | undefined): number {
  return table ? 1 + table.paths.leaves.length : 0;
}
