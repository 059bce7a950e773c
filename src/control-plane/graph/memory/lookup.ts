import { GenerationCache, sameItems } from './memo.js';
import { shareStructure } from '../../../shared/util/collections/share-structure.js';

/**
 * Looks up cluster objects by table and key. Every computation over objects reads through this interface,
 * which records its dependencies: {@link renew} keeps a result while every lookup that it used still returns
 * the same object.
 */
export interface Lookup<Rows> {
  find<K extends keyof Rows>(table: K, key: string): Rows[K] | undefined;
}

export type Tables<Rows> = { readonly [K in keyof Rows]: ReadonlyMap<string, Rows[K]> };

/** Tables that support lookups but not iteration. */
export type Views<Rows> = { readonly [K in keyof Rows]: Pick<ReadonlyMap<string, Rows[K]>, 'get'> };

/** A view of one table, for code that needs only that table. */
export function viewOf<Rows, K extends keyof Rows>(lookup: Lookup<Rows>, table: K): Views<Rows>[K] {
  return { get: (key) => lookup.find(table, key) };
}

/** A result with all the inputs and lookups that it was computed from. */
export interface Recorded<Rows, T> {
  /** The object, and any other input that is not read through `Lookup`. */
  readonly inputs: readonly unknown[];
  readonly reads: readonly TableRead<Rows>[];
  readonly result: T;
}

interface TableRead<Rows> {
  readonly table: keyof Rows;
  readonly key: string;
  readonly value: unknown;
}

/**
 * Returns the known result while it is still valid, and otherwise a new one that reuses its unchanged parts.
 */
export function renew<Rows, T>(
  previous: Recorded<Rows, T> | undefined,
  inputs: readonly unknown[],
  tables: Views<Rows>,
  compute: (lookup: Lookup<Rows>) => T,
): Recorded<Rows, T> {
  if (previous && sameItems(previous.inputs, inputs) && stillTrue(previous.reads, tables)) return previous;
  // The rules of a route mostly make the same lookups, so each is recorded once.
  const reads = new Map<string, TableRead<Rows>>();
  const result = compute({
    find: (table, key) => {
      const value = tables[table].get(key);
      reads.set(`${String(table)}/${key}`, { table, key, value });
      return value;
    },
  });
  return { inputs, reads: [...reads.values()], result: shareStructure(previous?.result, result) };
}

function stillTrue<Rows>(reads: readonly TableRead<Rows>[], tables: Views<Rows>): boolean {
  for (const { table, key, value } of reads) if (tables[table].get(key) !== value) return false;
  return true;
}

/** Like `Memo`, but records automatically which objects a result depends on. */
export class RecordedMemo<Rows, T> {
  readonly #cache = new GenerationCache<Recorded<Rows, T>>();

  get(key: string, inputs: readonly unknown[], tables: Views<Rows>, compute: (lookup: Lookup<Rows>) => T): T {
    const previous = this.#cache.find(key);
    const current = renew(previous, inputs, tables, compute);
    if (current !== previous) this.#cache.set(key, current);
    return current.result;
  }

  endGeneration(): void {
    this.#cache.endGeneration();
  }
}
