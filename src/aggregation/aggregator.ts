/**
 * Folds the snapshots of all kinds into one configuration at a time.
 *
 * In: every source's snapshots. Out: the outcome of each pass. It must not write anything or know a protocol.
 */
import {
  asyncScheduler,
  combineLatest,
  EMPTY,
  filter,
  from,
  map,
  merge,
  type Observable,
  type ObservableInput,
  type SchedulerLike,
  share,
  Subject,
  switchMap,
  tap,
  timer,
} from 'rxjs';

import { type ClusterSnapshot, EMPTY_CLUSTER } from '../apis/cluster-snapshot.js';
import type { ResourceSource } from '../kube/watch/resource-source.js';
import { processLatest } from '../kube/queue/process-latest.js';
import type { PassInput, PassOutcome } from './control-pass.js';
import { debounce } from './debounce.js';

/** A port that was taken, or an address that was missing, is tried again after this. */
const RETRY_MS = 5_000;

/** Runs the pipeline once; gives one outcome, or undefined, and never fails. `ControlPass` is the one. */
export interface Pass {
  run(input: PassInput): ObservableInput<PassOutcome | undefined>;
}

/** What there is, each as state. */
export interface AggregatorInputs {
  readonly sources: readonly ResourceSource[];
  readonly installedKinds$: Observable<PassInput['installedKinds']>;
  readonly settings$: Observable<PassInput['settings']>;
  readonly accessControls$: Observable<PassInput['accessControls']>;
}

export interface AggregatorSettings {
  /** Changes that arrive within this many ms become one pass; 0: those that arrive in one turn. */
  readonly debounceMs: number;
  readonly scheduler?: SchedulerLike;
}

export class Aggregator {
  /** The outcome of each pass; shared, so one subscription drives it. */
  readonly outcomes$: Observable<PassOutcome>;

  constructor(
    { sources, installedKinds$, settings$, accessControls$ }: AggregatorInputs,
    pass: Pass,
    { debounceMs, scheduler = asyncScheduler }: AggregatorSettings,
  ) {
    // combineLatest waits for every source: no partial cluster is ever translated.
    const snapshots$ = combineLatest(
      sources.map(({ kind, snapshots$ }) => snapshots$.pipe(map((objects) => [kind, objects] as const))),
    );
    const input$ = combineLatest([snapshots$, installedKinds$, settings$, accessControls$]).pipe(
      debounce({ quietMs: debounceMs, maxMs: debounceMs * 5 }, scheduler),
      map(([snapshots, installedKinds, settings, accessControls]): PassInput => ({
        cluster: toCluster(snapshots),
        installedKinds,
        settings,
        accessControls,
      })),
    );

    const unserved$ = new Subject<PassInput | undefined>();
    const again$ = unserved$.pipe(
      switchMap((input) => (input === undefined ? EMPTY : timer(RETRY_MS, scheduler).pipe(map(() => input)))),
    );
    // A newer snapshot is worth more than another try of an older one.
    const newest$ = input$.pipe(
      tap(() => {
        unserved$.next(undefined);
      }),
    );
    this.outcomes$ = merge(newest$, again$).pipe(
      processLatest((input) =>
        from(pass.run(input)).pipe(
          tap((outcome) => {
            unserved$.next(outcome && isServed(outcome) ? undefined : input);
          }),
        ),
      ),
      filter((outcome) => outcome !== undefined),
      share(),
    );
  }
}

function isServed({ result }: PassOutcome): boolean {
  return result !== undefined && [...result.listeners.values()].every(({ state }) => state === 'serving');
}

function toCluster(snapshots: readonly (readonly [string, ReadonlyMap<string, unknown>])[]): ClusterSnapshot {
  // Each source gives objects of its own kind: that is what its validation is for.
  return { ...EMPTY_CLUSTER, ...(Object.fromEntries(snapshots) as Partial<ClusterSnapshot>) };
}
