import { changedKeys } from '../../util/collections/differences.js';
import { Links } from '../../util/collections/links.js';
import type { Recorded, Tables } from './lookup.js';

/** Who looked what up: a change of an object leads to what was made from it, without a look at everybody else. */
export class Dependents<Rows> {
  readonly #tables = new Map<keyof Rows, Links>();

  note(id: string, recorded: Recorded<Rows, unknown> | undefined): void {
    for (const { table, key } of recorded?.answers ?? []) {
      const links = this.#tables.get(table) ?? new Links();
      this.#tables.set(table, links);
      links.add(key, id);
    }
  }

  forget(id: string, recorded: Recorded<Rows, unknown> | undefined): void {
    for (const { table, key } of recorded?.answers ?? []) this.#tables.get(table)?.remove(key, id);
  }

  /** Everybody who looked up something that is another object now. */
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
