import {
  asyncScheduler,
  concat,
  distinctUntilChanged,
  filter,
  map,
  NEVER,
  of,
  switchMap,
  takeUntil,
  tap,
  timer,
  type Observable,
  type SchedulerLike,
} from 'rxjs';

import { GATEWAY_GROUP } from '../../apis/groups.js';
import type { KindDescription } from '../../apis/kinds.js';
import type { KubernetesObject } from '../../apis/meta.js';
import { ABSENT_MS, isAwaited, type ServedKinds } from './discovery.js';
import type { ServedKind } from '../client/resource-path.js';
import type { ResourceSnapshot } from '../watch/resource-source.js';
import { sameValue } from '../watch/same-value.js';

export interface WatchDiscoveryOptions {
  /** Subscribed to while a missing kind is waited for. */
  readonly waiting$?: Observable<never>;
  readonly scheduler?: SchedulerLike | undefined;
}

/**
 * The objects of a kind. A kind that was never served gives an empty snapshot, after a wait if it is an awaited one.
 *
 * Deleting a CRD deletes its objects first. If a kind disappears while it has objects, they are therefore unknown and
 * not deleted: its source stays open, keeps them, and reports its failures as a gap.
 */
export function watchDiscovery<T extends KubernetesObject>(
  description: KindDescription,
  served$: Observable<ServedKinds>,
  open: (served: ServedKind) => Observable<ResourceSnapshot<T>>,
  { waiting$ = NEVER, scheduler = asyncScheduler }: WatchDiscoveryOptions = {},
): Observable<ResourceSnapshot<T>> {
  const { kind, group, required } = description;
  const nothing: ResourceSnapshot<T> = new Map<string, T>();
  let last: ResourceSnapshot<T> | undefined;
  return served$.pipe(
    map((served) => served.get(kind)),
    filter((served) => served !== undefined || !last || last.size === 0),
    distinctUntilChanged((a, b) => sameValue(a, b)),
    switchMap((served) => {
      if (served !== undefined) return open(served);
      if (last || !isAwaited(description)) return of(nothing);
      // Without the CRDs of the Gateway API, Ingresses are still served.
      if (required && group !== GATEWAY_GROUP) return waiting$;
      return concat(waiting$.pipe(takeUntil(timer(ABSENT_MS, scheduler))), of(nothing));
    }),
    tap((snapshot) => {
      last = snapshot;
    }),
  );
}
