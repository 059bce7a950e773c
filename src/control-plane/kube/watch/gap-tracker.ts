import {
  asyncScheduler,
  BehaviorSubject,
  combineLatest,
  defer,
  distinctUntilChanged,
  finalize,
  ignoreElements,
  map,
  merge,
  of,
  startWith,
  Subject,
  switchMap,
  tap,
  timer,
  type Observable,
  type SchedulerLike,
} from 'rxjs';

import type { SourceGap } from '../../apis/source-gaps.js';
import type { SourceHealth } from './reflector.js';
import { sameValue } from './same-value.js';

export interface TrackedSource extends Pick<SourceGap, 'kind' | 'namespace' | 'name' | 'holdsPodPorts'> {
  /** When its gap blocks changes. `until-read` is for a kind without which a namespace cannot be served. */
  readonly blocks: 'always' | 'until-read' | 'never';
}

/** A source that is not current for this long is reported. A forbidden one is reported at once. */
const REPORT_AFTER_MS = 3_000;

/** Collects the sources of one API server that are not current. */
export class GapTracker {
  /** State. */
  readonly gaps$: Observable<readonly SourceGap[]>;
  /** Emits when the role of this process may have grown. Hot. */
  readonly granted$: Observable<void>;
  readonly #gaps = new Map<object, SourceGap>();
  readonly #gaps$ = new BehaviorSubject<readonly SourceGap[]>([]);
  readonly #granted$ = new Subject<void>();
  readonly #scheduler: SchedulerLike;

  constructor(scheduler: SchedulerLike = asyncScheduler) {
    this.#scheduler = scheduler;
    this.gaps$ = this.#gaps$.asObservable();
    this.granted$ = this.#granted$.asObservable();
  }

  /** Follows the health of a source for as long as the result is subscribed. */
  track(source: TrackedSource, health$: Observable<SourceHealth>): Observable<never> {
    return defer(() => {
      const id = {};
      const lasts$ = health$.pipe(
        map(({ isCurrent }) => isCurrent),
        distinctUntilChanged(),
        switchMap((isCurrent) =>
          isCurrent
            ? of(false)
            : timer(REPORT_AFTER_MS, this.#scheduler).pipe(
                map(() => true),
                startWith(false),
              ),
        ),
      );
      const gap$ = combineLatest([health$, lasts$]).pipe(
        map(([health, lasts]) => (health.isCurrent ? undefined : toGap(source, health, lasts))),
        distinctUntilChanged((a, b) => sameValue(a, b)),
        tap((gap) => {
          this.#set(id, gap);
        }),
        finalize(() => {
          this.#set(id, undefined);
        }),
      );
      return merge(this.#grants(source, health$), gap$).pipe(ignoreElements());
    });
  }

  /**
   * A list that succeeds after a denial shows a new role. So may the first list of routes, because the role can appear
   * between the first requests of this process.
   */
  #grants({ kind }: TrackedSource, health$: Observable<SourceHealth>): Observable<unknown> {
    let isAwaited = kind === 'HTTPRoute';
    return health$.pipe(
      tap(({ synced, isCurrent, isForbidden = false }) => {
        const isGranted = isAwaited && synced && isCurrent && !isForbidden;
        isAwaited = isForbidden || (isAwaited && !isGranted);
        if (isGranted) this.#granted$.next();
      }),
    );
  }

  #set(id: object, gap: SourceGap | undefined): void {
    if (gap) this.#gaps.set(id, gap);
    else if (!this.#gaps.delete(id)) return;
    this.#gaps$.next([...this.#gaps.values()]);
  }
}

function toGap({ blocks, ...source }: TrackedSource, health: SourceHealth, lasts: boolean): SourceGap {
  const { synced, isForbidden = false, lastError = 'the API server does not respond' } = health;
  return {
    ...source,
    state: synced && !isForbidden ? 'stale' : 'unreadable',
    blocksChanges: blocks === 'always' || (blocks === 'until-read' && !synced),
    ...((lasts || isForbidden) && { problem: lastError }),
  };
}
