import type { KubernetesObject } from '../../apis/meta.js';
import { updateSortedArray } from '../../../shared/util/collections/update-sorted.js';
import { changedKeys } from '../../../shared/util/collections/differences.js';
import { updateMap } from '../../../shared/util/collections/versioned-map.js';

/**
 * Indexes objects by something that they refer to. It is updated incrementally, so only changed objects are
 * checked. A list whose members did not change keeps its identity (`===`).
 */
export class ObjectIndex<V extends KubernetesObject> {
  readonly #keysOf: (object: V) => readonly string[];
  #source: ReadonlyMap<string, V> = new Map();
  #groups: ReadonlyMap<string, readonly V[]> = new Map();

  constructor(keysOf: (object: V) => readonly string[]) {
    this.#keysOf = keysOf;
  }

  of(source: ReadonlyMap<string, V>): ReadonlyMap<string, readonly V[]> {
    if (source === this.#source) return this.#groups;
    const changes = new Map<string, Map<string, V | undefined>>();
    const record = (object: V | undefined, isThere: boolean): void => {
      if (!object) return;
      for (const key of this.#keysOf(object)) {
        const members = changes.get(key) ?? new Map<string, V | undefined>();
        changes.set(key, members.set(nameOf(object), isThere ? object : undefined));
      }
    };
    for (const key of changedKeys(this.#source, source)) {
      record(this.#source.get(key), false);
      record(source.get(key), true);
    }
    const groups = [...changes].map(([key, members]) => {
      const group = updateSortedArray(this.#groups.get(key) ?? [], members, nameOf);
      return [key, group.length > 0 ? group : undefined] as const;
    });
    this.#source = source;
    return (this.#groups = updateMap(this.#groups, groups));
  }
}

/** Sorts by namespace, then name. */
function nameOf({ metadata: { namespace = '', name } }: KubernetesObject): string {
  return `${namespace}\0${name}`;
}
