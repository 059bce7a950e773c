import type { ConfigMap, Secret, Service } from '../apis/core/index.js';
import { changedKeys } from '../../shared/util/collections/differences.js';

/** Finds Services by `namespace/name`. */
export type Services = Pick<TrackedObjects<Service>, 'get'>;
export type Secrets = Pick<TrackedObjects<Secret>, 'get' | 'has'>;

export type ConfigMaps = Pick<ReadonlyMap<string, ConfigMap>, 'get'>;

/** Looks up objects by key, and records the keys that were read, so that changes to other objects can be ignored. */
export class TrackedObjects<T> {
  #all: ReadonlyMap<string, T>;
  readonly #requested = new Set<string>();
  /** The keys that were only tested for existence. */
  readonly #tested = new Set<string>();

  constructor(all: ReadonlyMap<string, T>) {
    this.#all = all;
  }

  get(key: string): T | undefined {
    this.#requested.add(key);
    return this.#all.get(key);
  }

  has(key: string): boolean {
    this.#tested.add(key);
    return this.#all.has(key);
  }

  /** Whether every key that was read has the same object in `all`. */
  areSameIn(all: ReadonlyMap<string, T>): boolean {
    for (const key of changedKeys(this.#all, all))
      if (this.#requested.has(key) || (this.#tested.has(key) && this.#all.has(key) !== all.has(key)))
        return false;
    this.#all = all;
    return true;
  }
}
