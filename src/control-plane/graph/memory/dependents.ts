import { changedKeys } from '../../../shared/util/collections/differences.js';
import { Links } from '../../../shared/util/collections/links.js';
import type { Recorded, Tables } from './lookup.js';

/**
 * A reverse index of lookups. It maps a changed object to the results derived from it, without a scan of all
 * results.
 */
export class Dependents<Rows> {
  readonly #tables = new Map<keyof Rows, Links>();

  record(id: string, recorded: Recorded<Rows, unknown> | undefined): void {
    for (const { table, key } of recorded?.reads ?? []) {
      const links = this.#tables.get(table) ?? new Links();
      this.#tables.set(table, links);
      links.add(key, id);
    }
  }

  forget(id: string, recorded: Recorded<Rows, unknown> | undefined): void {
    for (const { table, key } of recorded?.reads ?? []) this.#tables.get(table)?.remove(key, id);
  }

  /** All dependents that looked up an object that has since changed. */
  affected(before: Tables<Rows>, after: Tables<Rows>): ReadonlySet<string> {
    const affected = new Set<string>();
    if (before === after) return affected;
    for (const [table, links] of this.#tables) {
      for (const key of changedKeys<unknown>(before[table], after[table]))
        for (const id of links.of(key)) affected.add(id);
    }
    return affected;
  }
}
