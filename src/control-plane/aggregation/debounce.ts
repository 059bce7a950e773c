import { map, type MonoTypeOperatorFunction, type SchedulerLike } from 'rxjs';

import { gatherBursts, type BurstTimes } from '../../shared/util/async/gather-bursts.js';

/** Emits only the newest state of a burst. */
export function debounce<T>(times: BurstTimes, scheduler?: SchedulerLike): MonoTypeOperatorFunction<T> {
  return (source) =>
    source.pipe(
      gatherBursts(times, scheduler),
      // A burst has at least one state, and a later one replaces it.
      map((states) => states[states.length - 1] as T),
    );
}
