import { exhaustMap, filter, interval, Observable, type SchedulerLike, type Subscription } from 'rxjs';

import { mallocTrim } from './malloc-trim.js';

const CHECK_INTERVAL_MS = 10_000;
const WORTHWHILE_BYTES = 4e6;

export interface Allocator {
  readonly residentBytes: () => number;
  /** Starts returning free pages to the system, and calls back when done. */
  readonly trim: (done: () => void) => void;
}

const GLIBC: Allocator = { residentBytes: () => process.memoryUsage.rss(), trim: mallocTrim };

/**
 * glibc retains freed memory between live allocations, for example from V8's compilers, messages between
 * threads and the buffers of a burst. Whenever the process has grown, this returns that memory to the system.
 */
export function trimAllocator(allocator = GLIBC, scheduler?: SchedulerLike): Subscription {
  let leastBytes = 0;
  const hasGrown = (): boolean => {
    const bytes = allocator.residentBytes();
    leastBytes = Math.min(leastBytes, bytes);
    return bytes > leastBytes + WORTHWHILE_BYTES;
  };
  const trim$ = new Observable<never>((subscriber) => {
    allocator.trim(() => {
      leastBytes = allocator.residentBytes();
      subscriber.complete();
    });
  });
  return interval(CHECK_INTERVAL_MS, scheduler)
    .pipe(
      filter(hasGrown),
      exhaustMap(() => trim$),
    )
    .subscribe({ error: () => undefined }); // another C library, or none that can be called
}
