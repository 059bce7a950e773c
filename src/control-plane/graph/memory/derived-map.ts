import { changedKeys } from '../../../shared/util/collections/differences.js';
import { updateMap } from '../../../shared/util/collections/versioned-map.js';
import { Dependents } from './dependents.js';
import { type Lookup, type Recorded, renew, type Tables } from './lookup.js';

/**
 * Derives a result for each element of successive versions of a map. A result is recomputed only if its
 * element changed, or an object that it looked up. The map keeps its identity while no result changes.
 */
export class DerivedMap<Rows, Source, Result> {
  readonly #derive: (source: Source, lookup: Lookup<Rows>) => Result | undefined;
  readonly #recorded = new Map<string, Recorded<Rows, Result | undefined>>();
  readonly #dependents = new Dependents<Rows>();
  #sources: ReadonlyMap<string, Source> = new Map();
  #tables: Tables<Rows> | undefined;
  #results: ReadonlyMap<string, Result> = new Map();

  /** An element whose result is undefined is left out. */
  constructor(derive: (source: Source, lookup: Lookup<Rows>) => Result | undefined) {
    this.#derive = derive;
  }

  of(sources: ReadonlyMap<string, Source>, tables: Tables<Rows>): ReadonlyMap<string, Result> {
    const affected = this.#dependents.affected(this.#tables ?? tables, tables);
    const outdated = new Set([...changedKeys(this.#sources, sources), ...affected]);
    const changes = [...outdated].map((key) => [key, this.#renew(key, sources.get(key), tables)] as const);
    this.#sources = sources;
    this.#tables = tables;
    if (changes.length > 0) this.#results = updateMap(this.#results, changes);
    return this.#results;
  }

  #renew(key: string, source: Source | undefined, tables: Tables<Rows>): Result | undefined {
    const before = this.#recorded.get(key);
    const now =
      source === undefined
        ? undefined
        : renew(before, [source], tables, (lookup) => this.#derive(source, lookup));
    this.#dependents.forget(key, before);
    this.#dependents.record(key, now);
    if (now) this.#recorded.set(key, now);
    else this.#recorded.delete(key);
    return now?.result;
  }
}
