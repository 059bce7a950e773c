import {
  asyncScheduler,
  distinctUntilChanged,
  map,
  NEVER,
  of,
  switchMap,
  timer,
  type Observable,
  type SchedulerLike,
} from 'rxjs';

import { GATEWAY_GROUP } from '../../apis/groups.js';
import type { KindDescription } from '../../apis/kinds.js';
import type { KubernetesObject } from '../../apis/meta.js';
import type { ServedKinds } from './discovery.js';
import type { ServedKind } from '../client/resource-path.js';
import type { ResourceSnapshot } from '../watch/resource-source.js';
import { sameValue } from '../watch/same-value.js';

/**
 * A starting API server may not know its CRDs yet. After this long they count as absent, and only Ingresses
 * are served.
 */
const ABSENT_MS = 15_000;

/**
 * The objects of a kind, for as long as the API server serves it. A missing optional kind gives an empty
 * snapshot, and a missing required kind is waited for. If a required kind is removed, the last snapshot
 * stays, because its objects were already reported as deleted.
 */
export function watchDiscovery<T extends KubernetesObject>(
  { kind, group, required }: KindDescription,
  served$: Observable<ServedKinds>,
  open: (served: ServedKind) => Observable<ResourceSnapshot<T>>,
  scheduler: SchedulerLike = asyncScheduler,
): Observable<ResourceSnapshot<T>> {
  const nothing: ResourceSnapshot<T> = new Map<string, T>();
  let wasServed = false;
  return served$.pipe(
    map((served) => served.get(kind)),
    distinctUntilChanged((a, b) => sameValue(a, b)),
    switchMap((served) => {
      if (served !== undefined) {
        wasServed = true;
        return open(served);
      }
      if (!required) return of(nothing);
      if (wasServed || group !== GATEWAY_GROUP) return NEVER;
      return timer(ABSENT_MS, scheduler).pipe(map(() => nothing));
    }),
  );
}
