import {
  asapScheduler,
  asyncScheduler,
  Observable,
  type OperatorFunction,
  type SchedulerLike,
  type Subscription,
} from 'rxjs';

export interface BurstTimes {
  /** A burst is over when nothing came for this long; 0: when what is running now has run. */
  readonly quietMs: number;
  /** A burst that does not end is cut after this long, so that constant change cannot hold everything up. */
  readonly maxMs: number;
}

/** Gives the values of a burst together when it is over, or when the source completes. */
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
