import { combineLatest, distinctUntilChanged, map, type Observable, of } from 'rxjs';

import type { Kind } from '../../apis/kinds.js';
import type { KubernetesObject } from '../../apis/meta.js';

/**
 * All objects of a kind at one moment, by `namespace/name`. An object keeps its identity (`===`) between
 * snapshots while its fields in use are unchanged.
 */
export type ResourceSnapshot<T extends KubernetesObject = KubernetesObject> = ReadonlyMap<string, T>;

/**
 * Where the objects of one kind come from: a Reflector of the API server or the file source. The stream holds
 * state: it starts with the first complete list, never fails, and a kind that the API server does not serve
 * gives an empty snapshot.
 */
export interface ResourceSource<T extends KubernetesObject = KubernetesObject> {
  readonly kind: Kind;
  readonly snapshots$: Observable<ResourceSnapshot<T>>;
}

/**
 * Merges snapshots, starting once every part has emitted. If two objects have the same key, the later part
 * wins.
 */
export function mergeSnapshots<T extends KubernetesObject>(
  parts: readonly Observable<ResourceSnapshot<T>>[],
): Observable<ResourceSnapshot<T>> {
  if (parts.length === 0) return of(new Map<string, T>());
  if (parts.length === 1 && parts[0] !== undefined) return parts[0];
  return combineLatest(parts).pipe(
    map((snapshots) => new Map(snapshots.flatMap((snapshot) => [...snapshot]))),
    distinctUntilChanged(sameSnapshot),
  );
}

/** Whether two snapshots hold the very same objects. */
export function sameSnapshot<T extends KubernetesObject>(
  a: ResourceSnapshot<T>,
  b: ResourceSnapshot<T>,
): boolean {
  if (a === b) return true;
  if (a.size !== b.size) return false;
  for (const [key, object] of a) {
    if (b.get(key) !== object) return false;
  }
  return true;
}
