/**
 * Finds the fields of a traffic policy that an older CRD has pruned.
 *
 * A write that removes a field also removes it from `managedFields`. Pruning leaves it there, but so does mutating
 * admission, which runs after the API server has recorded the fields. The CRD tells the two apart.
 */
import {
  catchError,
  connect,
  defer,
  filter,
  map,
  merge,
  mergeMap,
  type MonoTypeOperatorFunction,
  type Observable,
  of,
  retry,
  type SchedulerLike,
  skipWhile,
  Subject,
  takeUntil,
  timer,
} from 'rxjs';

import type { Logger } from '../../../shared/telemetry/logger.js';
import { changedKeys } from '../../../shared/util/collections/differences.js';
import { updateMap } from '../../../shared/util/collections/versioned-map.js';
import { isRecord } from '../../../shared/util/is-record.js';
import type { KubernetesObject } from '../../apis/meta.js';
import { someCrdLacks } from '../../apis/policy/traffic/later-fields.js';
import { listAt, textAt, valueAt } from '../client/json.js';
import { isStatus } from '../client/kube-api-error.js';
import type { KubeClient } from '../client/kube-client.js';
import { crdPath, type ServedKind } from '../client/resource-path.js';
import { processLatest } from '../queue/process-latest.js';
import { schemaOf } from './crd-defaults.js';
import type { ResourceSnapshot } from './resource-source.js';

type Path = readonly string[];

interface WithMissingFields extends KubernetesObject {
  /** No later than the last write that sent `prunedFields`, in ms. 0 if it is unknown. */
  readonly writtenAt?: number;
}

export interface PruningOptions {
  readonly served: ServedKind;
  readonly client: Pick<KubeClient, 'get'>;
  readonly logger: Logger;
  readonly scheduler?: SchedulerLike | undefined;
}

const CLIENT_SIDE_APPLY = 'kubectl-client-side-apply';
const RETRY_MS = 2_000;
const MAX_WAIT_MS = 10_000;

/** Counts every missing field as pruned, until {@link confirmPruning} has read the CRD. */
export function withMissingFields<T extends KubernetesObject>(object: T, raw: unknown): T {
  const managers = listAt(raw, 'metadata', 'managedFields')
    .map((entry) => ({ entry, missing: missingOf(entry, raw) }))
    .filter(({ missing }) => missing.length > 0);
  if (managers.length === 0) return object;
  const fields = managers.flatMap(({ missing }) => missing.map((path) => path.join('.')));
  // An apply sends every field again. The time of another manager may be that of a patch to something else, and
  // a restore from a backup renews the creation time.
  const times = managers.map(({ entry }) =>
    textAt(entry, 'operation') === 'Apply' || textAt(entry, 'manager') === CLIENT_SIDE_APPLY
      ? timeAt(entry, 'time')
      : Math.min(timeAt(entry, 'time'), timeAt(raw, 'metadata', 'creationTimestamp')),
  );
  return { ...object, prunedFields: [...new Set(fields)].sort(), writtenAt: Math.min(...times) };
}

/**
 * Takes the fields that admission has removed off `prunedFields`. Other policies do not wait for the CRD. Meanwhile, a
 * new policy fails closed, and an edited one keeps its former version for {@link MAX_WAIT_MS} before it does.
 */
export function confirmPruning<T extends WithMissingFields>(
  options: PruningOptions,
): MonoTypeOperatorFunction<ResourceSnapshot<T>> {
  return (snapshots$) =>
    defer(() => {
      let observed: ResourceSnapshot<T> = new Map();
      let result = observed;
      const unconfirmed = new Map<string, T>();
      const changed$ = new Subject<void>();
      const observe = (snapshot: ResourceSnapshot<T>): void => {
        const changes = [...changedKeys(observed, snapshot)].map((key) => {
          const object = snapshot.get(key);
          if (object?.prunedFields) unconfirmed.set(key, object);
          else unconfirmed.delete(key);
          return [key, object?.prunedFields ? (result.get(key) ?? object) : object] as const;
        });
        [observed, result] = [snapshot, updateMap(result, changes)];
        changed$.next();
      };
      const confirm = (policies: ResourceSnapshot<T>, crd: unknown): void => {
        const current = [...policies].filter(([key, policy]) => unconfirmed.get(key) === policy);
        for (const [key] of current) unconfirmed.delete(key);
        result = updateMap(
          result,
          current.map(([key, policy]) => [key, withOnlyPruned(policy, crd)] as const),
        );
      };
      const stopWaiting = (): void => {
        result = updateMap(result, [...unconfirmed]);
        const policies = [...unconfirmed.keys()];
        options.logger.warn(
          { policies },
          'the CRD cannot be read, so missing fields of traffic policies count as pruned, and a starting pod waits',
        );
      };
      const confirmed$ = changed$.pipe(
        processLatest(() =>
          of(new Map(unconfirmed)).pipe(
            filter(({ size }) => size > 0),
            mergeMap((policies) =>
              readCrd(options).pipe(
                map((crd) => {
                  confirm(policies, crd);
                }),
                whileWaiting(stopWaiting, options),
              ),
            ),
          ),
        ),
      );
      return merge(confirmed$, snapshots$.pipe(map(observe))).pipe(
        // A new pod does not start by closing routes.
        skipWhile(() => unconfirmed.size > 0),
        map(() => result),
      );
    });
}

/** Calls `onLate`, and emits, every {@link MAX_WAIT_MS} until the source has emitted. */
function whileWaiting(onLate: () => void, { scheduler }: PruningOptions): MonoTypeOperatorFunction<void> {
  return connect((read$) =>
    merge(read$, timer(MAX_WAIT_MS, MAX_WAIT_MS, scheduler).pipe(map(onLate), takeUntil(read$))),
  );
}

/** A field is pruned if the CRD lacks it, or if an older CRD that lacks it may have been installed since it was written. */
export function withOnlyPruned<T extends WithMissingFields>(policy: T, crd: unknown): T {
  if (!policy.prunedFields) return policy;
  const schema = schemaOf(crd, policy.apiVersion.slice(policy.apiVersion.lastIndexOf('/') + 1));
  const isLackingNow = (field: string): boolean => schema !== undefined && lacks(schema, field.split('.'));
  const hasChanged = changedAtOf(crd) > (policy.writtenAt ?? 0);
  const isPruned = (field: string): boolean => isLackingNow(field) || (hasChanged && someCrdLacks(field));
  return { ...policy, prunedFields: policy.prunedFields.filter(isPruned) };
}

/** A map has every key. */
function lacks(schema: unknown, [name, ...rest]: Path): boolean {
  if (schema === undefined) return true;
  if (name === undefined || valueAt(schema, 'additionalProperties') !== undefined) return false;
  return lacks(valueAt(schema, 'properties', name), rest);
}

/** No earlier than the last change of the CRD's schema. Infinity if it is unknown. */
function changedAtOf(crd: unknown): number {
  const times = listAt(crd, 'metadata', 'managedFields')
    .filter((entry) => valueAt(entry, 'fieldsV1', 'f:spec', 'f:versions') !== undefined)
    .map((entry) => timeAt(entry, 'time') || Infinity);
  return times.length > 0 ? Math.max(...times, timeAt(crd, 'metadata', 'creationTimestamp')) : Infinity;
}

/** Emits undefined if the role does not allow the read, or the CRD is gone. Never fails. */
function readCrd({ client, served, scheduler }: PruningOptions): Observable<unknown> {
  return defer(() => client.get(crdPath(served))).pipe(
    catchError((error: unknown) => {
      if (isStatus(error, 403) || isStatus(error, 404)) return of(undefined);
      throw error;
    }),
    retry({ delay: () => timer(RETRY_MS, scheduler) }),
  );
}

function missingOf(entry: unknown, raw: unknown): readonly Path[] {
  const absent = findAbsent(valueAt(entry, 'fieldsV1', 'f:spec'), raw, ['spec']);
  // Removing a pruned field from the manifest changes only the annotation of `kubectl apply`.
  const manifest = absent.length > 0 && textAt(entry, 'manager') === CLIENT_SIDE_APPLY && lastApplied(raw);
  return absent.filter((path) => !isRecord(manifest) || valueAt(manifest, ...path) !== undefined);
}

function findAbsent(owned: unknown, raw: unknown, path: Path): readonly Path[] {
  if (!isRecord(owned)) return [];
  if (valueAt(raw, ...path) === undefined) return [path];
  return Object.entries(owned).flatMap(([key, inner]) =>
    key.startsWith('f:') ? findAbsent(inner, raw, [...path, key.slice(2)]) : [],
  );
}

function lastApplied(raw: unknown): unknown {
  try {
    return JSON.parse(
      textAt(raw, 'metadata', 'annotations', 'kubectl.kubernetes.io/last-applied-configuration') ?? '',
    );
  } catch {
    return undefined;
  }
}

function timeAt(value: unknown, ...path: Path): number {
  return Date.parse(textAt(value, ...path) ?? '') || 0;
}
