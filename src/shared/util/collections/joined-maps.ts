import { changedKeys } from './differences.js';
import { updateMap } from './versioned-map.js';

/** Joins successive versions of two maps, of which the first takes precedence. The cost of an update is proportional to the change. */
export class JoinedMaps<V> {
  #one: ReadonlyMap<string, V> = new Map();
  #other: ReadonlyMap<string, V> = new Map();
  #joined: ReadonlyMap<string, V> = new Map();

  of(one: ReadonlyMap<string, V>, other: ReadonlyMap<string, V>): ReadonlyMap<string, V> {
    const keys = [...changedKeys(this.#one, one), ...changedKeys(this.#other, other)];
    [this.#one, this.#other] = [one, other];
    if (keys.length > 0)
      this.#joined = updateMap(
        this.#joined,
        keys.map((key) => [key, one.get(key) ?? other.get(key)]),
      );
    return this.#joined;
  }
}
