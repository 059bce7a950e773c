import {
  combineLatest,
  distinctUntilChanged,
  map,
  scan,
  type MonoTypeOperatorFunction,
  type Observable,
} from 'rxjs';

import type { KubernetesObject } from '../../apis/meta.js';
import { changedKeys } from '../../../shared/util/collections/differences.js';
import { updateMap } from '../../../shared/util/collections/versioned-map.js';
import { type ResourceSnapshot, sameSnapshot } from './resource-source.js';

/**
 * Keeps the objects that a predicate accepts. The predicate may read only the object, so it runs once per
 * object version. Emits nothing if the result did not change.
 */
export function filterObjects<T extends KubernetesObject>(
  accepts: (object: T) => boolean,
): MonoTypeOperatorFunction<ResourceSnapshot<T>> {
  return (source) =>
    source.pipe(
      scan((last: Filtered<T>, all) => ({ all, kept: update(last, all, accepts) }), NOTHING),
      map(({ kept }) => kept),
      distinctUntilChanged(),
    );
}

interface Filtered<T extends KubernetesObject> {
  readonly all: ResourceSnapshot<T>;
  readonly kept: ResourceSnapshot<T>;
}

const EMPTY: ReadonlyMap<string, never> = new Map<string, never>();
const NOTHING: Filtered<never> = { all: EMPTY, kept: EMPTY };

/** Updates the filtered snapshot by checking only the objects of `all` that changed. */
function update<T extends KubernetesObject>(
  last: Filtered<T>,
  all: ResourceSnapshot<T>,
  accepts: (object: T) => boolean,
): ResourceSnapshot<T> {
  const changed = changedKeys(last.all, all);
  const accepted = new Map<string, T>();
  for (const key of changed) {
    const object = all.get(key);
    if (object && accepts(object)) accepted.set(key, object);
  }
  const isAllKept = last.kept === last.all && [...changed].every((key) => accepted.has(key) || !all.has(key));
  if (isAllKept) return changed.size > 0 ? all : last.kept;
  const concerned = [...changed].filter((key) => accepted.has(key) || last.kept.has(key));
  if (concerned.length === 0) return last.kept;
  return updateMap(
    last.kept,
    concerned.map((key) => [key, accepted.get(key)]),
  );
}

/** Keeps the objects of some namespaces. Emits once both inputs have emitted. */
export function narrowToNamespaces<T extends KubernetesObject>(
  namespaces$: Observable<ReadonlySet<string>>,
): MonoTypeOperatorFunction<ResourceSnapshot<T>> {
  return (source) =>
    combineLatest([source, namespaces$]).pipe(
      map(([all, namespaces]) => {
        const kept = [...all].filter(([, { metadata }]) => namespaces.has(metadata.namespace ?? ''));
        return kept.length === all.size ? all : new Map(kept);
      }),
      distinctUntilChanged(sameSnapshot),
    );
}
