import {
  asyncScheduler,
  BehaviorSubject,
  catchError,
  concat,
  concatMap,
  defer,
  delay,
  EMPTY,
  finalize,
  from,
  ignoreElements,
  map,
  merge,
  mergeMap,
  NEVER,
  of,
  race,
  repeat,
  retry,
  shareReplay,
  Subject,
  takeUntil,
  tap,
  throwError,
  timeout,
  timer,
  type Observable,
  type SchedulerLike,
} from 'rxjs';

import type { Kind } from '../../apis/kinds.js';
import type { KubernetesObject } from '../../apis/meta.js';
import type { Logger } from '../../../shared/telemetry/logger.js';
import { messageOf } from '../../../shared/util/errors.js';
import type { BackoffLimits } from '../../../shared/util/async/backoff.js';
import { isStatus, KubeApiError, WatchBrokenError } from '../client/kube-api-error.js';
import type { KubeMetrics, RelistReason } from '../client/kube-metrics.js';
import { isUnreached } from '../client/reachability.js';
import { ABSENT_MS } from '../discovery/discovery.js';
import type { ListWatch } from './list-watch.js';
import { type Decode, FEW_ITEMS, identityOf, type ObjectFault, ObjectStore } from './object-store.js';
import type { ResourceSnapshot } from './resource-source.js';
import { RetryPauses } from '../queue/retry-pauses.js';
import { sameValue } from './same-value.js';
import type { RawObserver } from './status-cache.js';
import { parseWatchEvent } from './watch-event.js';

export interface ReflectorOptions<T extends KubernetesObject, K extends string = Kind> {
  readonly kind: K;
  readonly listWatch: ListWatch;
  readonly decode: Decode<T>;
  /** Drops what `decode` does not need from a listed object, before the next page is read. */
  readonly trim?: (raw: unknown) => unknown;
  readonly metrics: KubeMetrics;
  readonly logger: Logger;
  readonly observer?: RawObserver;
  /** Without permission to list, the kind is treated as empty until permission is granted. */
  readonly mayBeForbidden?: boolean;
  /** Extends `mayBeForbidden` to a permission that is withdrawn while the kind has no objects. */
  readonly isDispensable?: boolean;
  /** A kind that the API server has stopped serving is treated as empty. */
  readonly mayBeMissing?: boolean;
  /** Whether the first list may fail with this error without delaying others: an empty snapshot is emitted, which is not current. */
  readonly proceedsAfter?: (error: unknown, failingMs: number) => boolean;
  /** The API server says that the kind is not there (any more). */
  readonly onMissing?: () => void;
  /** The interval of the full relist that serves as a backstop. Default: 10 minutes, ±10 %. */
  readonly resyncMs?: number;
  /**
   * A watch without an event or bookmark for this long is restarted. Default: 90 s, as bookmarks come about
   * once a minute.
   */
  readonly silenceMs?: number;
  readonly backoff?: BackoffLimits;
  /** Emits when other requests show that the API server responds again. */
  readonly recovered$?: Observable<unknown>;
  /** Emits when a list that was forbidden may be allowed now. */
  readonly granted$?: Observable<unknown>;
  readonly scheduler?: SchedulerLike;
  readonly random?: () => number;
}

export interface SourceHealth {
  /** Whether a complete list was received. Never returns to false. */
  readonly synced: boolean;
  /** Whether the last snapshot is complete and changes to it would arrive. */
  readonly isCurrent: boolean;
  readonly isForbidden?: boolean;
  /** Why the last list or watch ended, while it has not recovered. */
  readonly lastError?: string;
}

const RESYNC_MS = 600_000;
const SILENCE_MS = 90_000;
/** After a list, the source stays current for this long without a watch. */
const OPEN_MS = 1_000;
/** A resumed watch first replays what it missed, or reports that it cannot. Nothing marks the end of that. */
const REPLAY_MS = { renewed: 50, failed: 1_000 };
/** One new role allows many kinds, which should lead to one more attempt. */
const GRANTED_MS = 100;

/**
 * Mirrors the objects of one kind from the API server. It reads a ListWatch and emits snapshots, the first
 * only after a complete list. It resumes a watch where it ended, lists again if it cannot or the API server was
 * down, and never completes or fails. It does not interpret the objects.
 */
export class Reflector<T extends KubernetesObject, K extends string = Kind> {
  readonly kind: K;
  readonly snapshots$: Observable<ResourceSnapshot<T>>;
  /** Objects that cannot be read, by key. State: starts with none. */
  readonly faults$: Observable<ReadonlyMap<string, ObjectFault>>;
  readonly health$: Observable<SourceHealth>;
  readonly #options: ReflectorOptions<T, K>;
  readonly #faults$ = new BehaviorSubject<ReadonlyMap<string, ObjectFault>>(new Map());
  readonly #health$ = new BehaviorSubject<SourceHealth>({ synced: false, isCurrent: false });

  constructor(options: ReflectorOptions<T, K>) {
    this.kind = options.kind;
    this.#options = options;
    this.faults$ = this.#faults$.asObservable();
    this.health$ = this.#health$.asObservable();
    this.snapshots$ = defer(() => this.#run()).pipe(shareReplay({ bufferSize: 1, refCount: true }));
  }

  #run(): Observable<ResourceSnapshot<T>> {
    const run = new ReflectorRun(this.#options, this.#faults$, this.#health$);
    return defer(() => run.step()).pipe(
      retry({ delay: (error: unknown) => run.failed(error) }),
      repeat({ delay: () => run.ended() }),
      finalize(() => this.#options.listWatch.release?.()),
    );
  }
}

/** The state of one subscription, including the position of its watch. */
class ReflectorRun<T extends KubernetesObject> {
  readonly #options: ReflectorOptions<T, string>;
  readonly #faults$: BehaviorSubject<ReadonlyMap<string, ObjectFault>>;
  readonly #health$: BehaviorSubject<SourceHealth>;
  readonly #store: ObjectStore<T>;
  readonly #scheduler: SchedulerLike;
  readonly #random: () => number;
  readonly #pauses: RetryPauses;
  /** The version to watch from; undefined: list first. */
  #cursor: string | undefined;
  #relistReason: RelistReason = 'initial';
  #listed = false;
  #resyncAt = 0;
  #isWatching = false;
  /** Whether the API server has accepted the latest watch. */
  #wasOpened = false;
  /** Whether the last watch was forbidden. A list that succeeds nevertheless is repeated in its place. */
  #polls = false;
  #replayMs = REPLAY_MS.renewed;
  #missingSince: number | undefined;
  readonly #startedAt: number;

  constructor(
    options: ReflectorOptions<T, string>,
    faults$: BehaviorSubject<ReadonlyMap<string, ObjectFault>>,
    health$: BehaviorSubject<SourceHealth>,
  ) {
    this.#options = options;
    this.#faults$ = faults$;
    this.#health$ = health$;
    this.#store = new ObjectStore(options.decode, options.observer);
    this.#scheduler = options.scheduler ?? asyncScheduler;
    this.#startedAt = this.#scheduler.now();
    this.#random = options.random ?? Math.random;
    this.#pauses = new RetryPauses({ ...options, scheduler: this.#scheduler, random: this.#random });
  }

  step(): Observable<ResourceSnapshot<T>> {
    this.#isWatching = this.#cursor !== undefined;
    return this.#cursor === undefined ? this.#list() : this.#watch(this.#cursor);
  }

  /** Sets the next action after an error. The result emits when that action is due. */
  failed(error: unknown): Observable<unknown> {
    const { kind, metrics, logger, onMissing, mayBeMissing = false } = this.#options;
    const reason = reasonOf(error);
    const failures = this.#pauses.failed();
    metrics.watchError(kind, reason);
    this.#reportFailure(error);
    if (reason !== 'silent') this.#replayMs = REPLAY_MS.failed;
    logger[levelOf(reason, failures)]({ kind, reason, failures, problem: messageOf(error) }, 'watch failed');

    if (isStatus(error, 404)) onMissing?.();
    if (isStatus(error, 410)) this.#relist('expired');
    else if (this.#hasLostPosition(error)) this.#relist('broken');
    // A role that allows list but not watch still gets the changes, by polling.
    if (isStatus(error, 403) || (mayBeMissing && isStatus(error, 404))) this.#relist('resync');
    const due$ = this.#pauses.afterFailure(error);
    return isStatus(error, 403) ? race(due$, this.#whenGranted()) : due$;
  }

  #hasLostPosition(error: unknown): boolean {
    // After a broken stream, the position in it and the lost events are both unknown.
    if (!(error instanceof KubeApiError)) return true;
    // etcd may be restored during an outage, and then reuses its versions for other changes.
    return this.#isWatching && !this.#wasOpened && isUnreached(error.status);
  }

  #reportFailure(error: unknown): void {
    const isForbidden = isStatus(error, 403);
    const isPolling = this.#isWatching && isForbidden && this.#polls;
    if (this.#isWatching) this.#polls = isForbidden;
    if (isPolling) return;
    const isCurrent = !this.#isWatching && this.#countsAsEmpty(error);
    this.#report({ isCurrent, isForbidden, lastError: messageOf(error) });
  }

  #whenGranted(): Observable<unknown> {
    const { granted$ = NEVER } = this.#options;
    return granted$.pipe(
      tap(() => {
        // A kind that counted as empty may have objects.
        if (!this.#health$.value.synced) this.#report({ isCurrent: false, isForbidden: false });
      }),
      delay(GRANTED_MS, this.#scheduler),
    );
  }

  #report(change: Partial<SourceHealth>): void {
    const health = { ...this.#health$.value, ...change };
    if (!sameValue(health, this.#health$.value)) this.#health$.next(health);
  }

  #reportCurrent(): void {
    const { synced, isCurrent, lastError } = this.#health$.value;
    this.#replayMs = REPLAY_MS.renewed;
    this.#missingSince = undefined;
    if (!synced || !isCurrent || lastError !== undefined)
      this.#health$.next({ synced: true, isCurrent: true });
  }

  /** Called after a list or the orderly end of a watch. The result emits when to continue. */
  ended(): Observable<unknown> {
    if (this.#isWatching) this.#report({ isCurrent: false });
    // This process ends a watch only to list again.
    const due$ = this.#pauses.afterEnd(this.#cursor !== undefined);
    // A change of the CRD ends the watch, and no event announces the fields that it brings back.
    if (this.#isWatching && this.#store.hasPrunedFields()) this.#relist('resync');
    return due$;
  }

  #list(): Observable<ResourceSnapshot<T>> {
    const { kind, listWatch, metrics, trim, resyncMs = RESYNC_MS } = this.#options;
    this.#pauses.listBegins();
    metrics.relist(kind, this.#relistReason);
    const reduce = (raw: unknown): unknown => (this.#store.has(raw) ? identityOf(raw) : (trim?.(raw) ?? raw));
    return listWatch.list(reduce).pipe(
      mergeMap(({ items, resourceVersion }) => {
        if (resourceVersion === '') {
          return throwError(() => new WatchBrokenError('no-version', 'the list has no resourceVersion'));
        }
        const replaced$ =
          items.length > FEW_ITEMS
            ? from(this.#store.replaceInBatches(items))
            : of(this.#store.replace(items));
        return replaced$.pipe(
          mergeMap((changed) => {
            this.#cursor = resourceVersion;
            this.#resyncAt = this.#scheduler.now() + resyncMs * (0.9 + this.#random() / 5);
            const first = !this.#listed;
            this.#listed = true;
            this.#reportCurrent();
            return changed || first ? this.#publish() : EMPTY;
          }),
        );
      }),
      catchError((error: unknown) => this.#listFailed(error)),
    );
  }

  #listFailed(error: unknown): Observable<ResourceSnapshot<T>> {
    const failure = throwError(() => (error instanceof Error ? error : new Error(messageOf(error))));
    this.#missingSince = isStatus(error, 404) ? (this.#missingSince ?? this.#scheduler.now()) : undefined;
    const isEmpty = this.#countsAsEmpty(error);
    const changed = isEmpty && this.#store.replace([]);
    const failingMs = this.#scheduler.now() - this.#startedAt;
    const isFirst = !this.#listed && (isEmpty || this.#options.proceedsAfter?.(error, failingMs) === true);
    if (!changed && !isFirst) return failure;
    this.#listed = true;
    return concat(this.#publish(), failure);
  }

  /** Whether the failure of a list says that there are no objects, as opposed to unknown ones. */
  #countsAsEmpty(error: unknown): boolean {
    const { mayBeForbidden = false, isDispensable = false, mayBeMissing = false } = this.#options;
    const isUnused = isDispensable && this.#store.snapshot().size === 0;
    if (isStatus(error, 403)) return mayBeForbidden && (!this.#health$.value.synced || isUnused);
    if (!mayBeMissing || this.#missingSince === undefined) return false;
    return this.#scheduler.now() - this.#missingSince >= ABSENT_MS;
  }

  /** Never emits. The source is current while its watch is open and has caught up. */
  #followOpening(opened$: Observable<void>): Observable<never> {
    const late$ = timer(OPEN_MS, this.#scheduler).pipe(
      map(() => false),
      takeUntil(opened$),
    );
    const caughtUp$ = opened$.pipe(
      delay(this.#replayMs, this.#scheduler),
      map(() => true),
    );
    return merge(late$, caughtUp$).pipe(
      tap((isOpen) => {
        this.#polls = false;
        if (isOpen) {
          // A list does not count, because every watch after it may fail.
          this.#pauses.caughtUp();
          this.#reportCurrent();
        } else this.#report({ isCurrent: false });
      }),
      ignoreElements(),
    );
  }

  #watch(cursor: string): Observable<ResourceSnapshot<T>> {
    const { listWatch, silenceMs = SILENCE_MS } = this.#options;
    this.#pauses.watchBegins();
    this.#wasOpened = false;
    const opened$ = new Subject<void>();
    const resync$ = timer(Math.max(0, this.#resyncAt - this.#scheduler.now()), this.#scheduler).pipe(
      tap(() => {
        this.#relist('resync');
      }),
    );
    const lines$ = listWatch.watch(cursor, () => {
      this.#wasOpened = true;
      opened$.next();
    });
    return lines$.pipe(
      timeout({ each: silenceMs, scheduler: this.#scheduler, with: () => throwError(() => silence()) }),
      concatMap((lines) => this.#apply(lines)),
      takeUntil(merge(resync$, this.#followOpening(opened$))),
    );
  }

  /** The events before a malformed line are still applied. */
  #apply(lines: readonly string[]): Observable<ResourceSnapshot<T>> {
    let changed = false;
    let failure: Error | undefined;
    for (const line of lines) {
      try {
        changed = this.#applyLine(line) || changed;
      } catch (error) {
        failure = error instanceof Error ? error : new Error(messageOf(error));
        break;
      }
    }
    const snapshot = changed ? this.#publish() : EMPTY;
    if (failure !== undefined) {
      return concat(
        snapshot,
        throwError(() => failure),
      );
    }
    return snapshot;
  }

  #applyLine(line: string): boolean {
    const { kind, metrics } = this.#options;
    const event = parseWatchEvent(line);
    metrics.watchEvent(kind, event.type);
    this.#cursor = event.version;
    return event.type !== 'bookmark' && this.#store.apply(event);
  }

  #publish(): Observable<ResourceSnapshot<T>> {
    this.#reportFaults();
    return of(this.#store.snapshot());
  }

  #reportFaults(): void {
    const { kind, logger } = this.#options;
    const before = this.#faults$.value;
    const faults = this.#store.faults();
    if (before.size === 0 && faults.size === 0) return;
    for (const [key, { problem, keptLastGood }] of faults) {
      if (before.get(key)?.problem !== problem) {
        logger.warn({ kind, key, problem, keptLastGood }, 'object cannot be read');
      }
    }
    this.#faults$.next(faults);
  }

  #relist(reason: RelistReason): void {
    this.#cursor = undefined;
    // Until a list has succeeded, every list is the first.
    if (this.#listed) this.#relistReason = reason;
  }
}

/**
 * A long outage is logged at its start and then at growing intervals. Bookmarks arrive about once a minute,
 * so the watch of a quiet kind reconnects occasionally, which needs no action.
 */
function levelOf(reason: string, failures: number): 'warn' | 'debug' {
  return reason !== 'silent' && isPowerOfTwo(failures) ? 'warn' : 'debug';
}

function silence(): KubeApiError {
  return new KubeApiError('the watch timed out without events', { status: 0, reason: 'silent' });
}

/** Label of the error metric: from a small set. */
function reasonOf(error: unknown): string {
  if (error instanceof WatchBrokenError) return error.reason;
  if (error instanceof KubeApiError) return error.status === 0 ? error.reason : String(error.status);
  return 'internal';
}

function isPowerOfTwo(count: number): boolean {
  return (count & (count - 1)) === 0;
}
