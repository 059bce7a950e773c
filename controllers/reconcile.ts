/**
 * Reconcilers: one for each kind, doing the work that needs only that kind.
 *
 * In: the kind's objects, from a watch or from files, decoded and with the defaults of their schema
 * (`src/control-plane/apis`).
 * Out: the selected objects, each with the result of its check (`src/control-plane/graph/checks`). Whatever involves a
 * second kind is the aggregator's work.
 *
 * Unlike in controller-runtime, a reconciler performs no I/O, so it never requeues. The reflector retries lists and
 * watches, and the status writer retries writes.
 */
import { identity, map, type Observable, type OperatorFunction, scan, shareReplay } from 'rxjs';

import type { KubernetesObject } from '../src/control-plane/apis/meta.js';
import { type Checked, withCheck } from '../src/control-plane/graph/checks/checked.js';
import { filterObjects } from '../src/control-plane/kube/watch/filter-objects.js';
import type { ResourceSnapshot, ResourceSource } from '../src/control-plane/kube/watch/resource-source.js';
import { changedKeys } from '../src/shared/util/collections/differences.js';
import { updateMap } from '../src/shared/util/collections/versioned-map.js';

/** The output of a reconciler. */
export type Reconciled<T extends KubernetesObject, Result = never> = Observable<
  ResourceSnapshot<Checked<T, Result>>
>;

interface Steps<T, Result> {
  /** Returns false for an object that cannot concern this controller. By default all objects are selected. */
  readonly select?: (object: T) => boolean;
  readonly check?: (object: T) => Result;
}

/** Runs the steps once for each version of an object. All subscribers share one subscription of the source. */
export function reconcile<T extends KubernetesObject, Result = never>(
  { snapshots$ }: ResourceSource<T>,
  { select, check }: Steps<T, Result> = {},
): Reconciled<T, Result> {
  const selected$ = snapshots$.pipe(select ? filterObjects(select) : identity);
  const checked$: Reconciled<T, Result> = check ? selected$.pipe(checkObjects(check)) : selected$;
  return checked$.pipe(shareReplay({ bufferSize: 1, refCount: true }));
}

interface Progress<T extends KubernetesObject, Result> {
  readonly input: ResourceSnapshot<T>;
  readonly output: ResourceSnapshot<Checked<T, Result>>;
}

/** An unchanged object keeps its identity, which is how later stages skip it. */
function checkObjects<T extends KubernetesObject, Result>(
  check: (object: T) => Result,
): OperatorFunction<ResourceSnapshot<T>, ResourceSnapshot<Checked<T, Result>>> {
  const update = (last: Progress<T, Result>, input: ResourceSnapshot<T>): Progress<T, Result> => {
    const changes = [...changedKeys(last.input, input)].map((key) => {
      const object = input.get(key);
      return [key, object && withCheck(object, check(object))] as const;
    });
    return { input, output: changes.length === 0 ? last.output : updateMap(last.output, changes) };
  };
  return (source) =>
    source.pipe(
      scan(update, { input: new Map(), output: new Map() }),
      map(({ output }) => output),
    );
}
