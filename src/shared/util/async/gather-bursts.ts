import {
  asapScheduler,
  asyncScheduler,
  Observable,
  type OperatorFunction,
  type SchedulerLike,
  type Subscription,
} from 'rxjs';

export interface BurstTimes {
  /** A burst ends after this long without a value. With 0, it ends when the current synchronous work has finished. */
  readonly quietMs: number;
  /** A burst is ended after this long at the latest, so that constant change cannot delay everything. */
  readonly maxMs: number;
}

/** Emits the values of a burst together when it ends, or when the source completes. */
export function gatherBursts<T>(
  { quietMs, maxMs }: BurstTimes,
  scheduler: SchedulerLike = asyncScheduler,
): OperatorFunction<T, readonly T[]> {
  // A timer takes a millisecond at least.
  const timers = quietMs === 0 ? asapScheduler : scheduler;
  return (source) =>
    new Observable((subscriber) => {
      let burst: T[] = [];
      let deadline = 0;
      let waiting: Subscription | undefined;
      const emit = (): void => {
        waiting?.unsubscribe();
        waiting = undefined;
        const values = burst;
        burst = [];
        if (values.length > 0) subscriber.next(values);
      };
      subscriber.add(
        source.subscribe({
          next: (value) => {
            if (burst.length === 0) deadline = scheduler.now() + maxMs;
            burst.push(value);
            waiting?.unsubscribe();
            waiting = timers.schedule(emit, Math.max(0, Math.min(quietMs, deadline - scheduler.now())));
          },
          error: (error: unknown) => {
            subscriber.error(error);
          },
          complete: () => {
            emit();
            subscriber.complete();
          },
        }),
      );
      subscriber.add(() => {
        waiting?.unsubscribe();
      });
    });
}
