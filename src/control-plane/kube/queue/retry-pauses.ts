import { NEVER, race, tap, timer, type Observable, type SchedulerLike } from 'rxjs';

import { backoffMs, DEFAULT_BACKOFF, type BackoffLimits } from '../../../shared/util/async/backoff.js';
import { isStatus, KubeApiError } from '../client/kube-api-error.js';
import { isUnreached } from '../client/reachability.js';

export interface RetryPausesOptions {
  readonly backoff?: BackoffLimits;
  /** Emits when the API server responds again, so that retries after a missing response can start at once. */
  readonly recovered$?: Observable<unknown>;
  readonly scheduler: SchedulerLike;
  readonly random: () => number;
}

/** A watch that lasted this long was healthy, and resets the failure count. */
const HEALTHY_MS = 10_000;
/** A watch that ended sooner counts as a failure, even if it ended normally. */
const SHORT_MS = 1000;
/** A server that says when to retry is up again, so the backoff of an outage before no longer applies. */
const MAX_THROTTLED_MS = 4000;
const FAILURES_AFTER_RECOVERY = 2;

/** How long lists and watches of one kind wait before the next attempt. */
export class RetryPauses {
  readonly #options: RetryPausesOptions;
  #failures = 0;
  /**
   * At most once per series of failures. Otherwise kinds that fail alternately would wake each other forever.
   */
  #wokenEarly = false;
  /** Whether the last failure was an expired resourceVersion. */
  #expired = false;
  #watchingSince: number | undefined;

  constructor(options: RetryPausesOptions) {
    this.#options = options;
  }

  listBegins(): void {
    this.#watchingSince = undefined;
  }

  watchBegins(): void {
    this.#watchingSince = this.#now();
  }

  /** A watch has caught up, so another outage may end its pause early again. */
  caughtUp(): void {
    this.#wokenEarly = false;
  }

  /** Counts a failure and returns the number of consecutive failures. */
  failed(): number {
    this.#forgetAfterHealthyWatch();
    this.#failures += 1;
    return this.#failures;
  }

  /** Emits when it is time for the next attempt after the failure that was counted last. */
  afterFailure(error: unknown): Observable<unknown> {
    const { recovered$ = NEVER, scheduler } = this.#options;
    // An expired resourceVersion is not a fault, however long the API server was unreachable. A new list is
    // enough.
    const wasExpired = this.#expired;
    this.#expired = isStatus(error, 410);
    const pause = this.#expired && !wasExpired ? 0 : this.#pause();
    if (!(error instanceof KubeApiError)) return timer(pause, scheduler);
    const { status, retryAfterMs } = error;
    if (retryAfterMs !== undefined)
      return timer(Math.max(Math.min(pause, MAX_THROTTLED_MS), retryAfterMs), scheduler);
    const due$ = timer(pause, scheduler);
    if (this.#wokenEarly || !isUnreached(status)) return due$;
    const woken = tap(() => {
      this.#wokenEarly = true;
      // A server that has just started may fail once more, and changes wait for the slowest kind.
      this.#failures = Math.min(this.#failures, FAILURES_AFTER_RECOVERY);
    });
    return race(due$, recovered$.pipe(woken));
  }

  /**
   * Emits when to continue: at once after a list or a watch that this process ended, and later after a watch
   * that the server ended.
   */
  afterEnd(byServer: boolean): Observable<unknown> {
    const { scheduler } = this.#options;
    const watchedMs = this.#now() - (this.#watchingSince ?? -Infinity);
    const shortLived = byServer && watchedMs < SHORT_MS;
    this.#forgetAfterHealthyWatch();
    // Avoid a tight loop against a proxy that closes every stream at once.
    if (!shortLived) return timer(0, scheduler);
    this.#failures += 1;
    return timer(this.#pause(), scheduler);
  }

  #pause(): number {
    const { backoff = DEFAULT_BACKOFF, random } = this.#options;
    return backoffMs(this.#failures - 1, backoff, random);
  }

  #forgetAfterHealthyWatch(): void {
    if (this.#watchingSince === undefined || this.#now() - this.#watchingSince < HEALTHY_MS) return;
    this.#failures = 0;
    this.#wokenEarly = false;
    this.#expired = false;
  }

  #now(): number {
    return this.#options.scheduler.now();
  }
}
