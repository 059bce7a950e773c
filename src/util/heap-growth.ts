import { setFlagsFromString } from 'node:v8';

/**
 * V8 looks for garbage among old objects when a heap is up to four times as large as after the last time. Here it may be
 * larger by 30 %: V8 marks beside the work, so doing it more often holds nobody up, and memory stays near to what is in use.
 */
export const HEAP_GROWTH = '--heap-growing-percent=30';

/** For all threads, from now on. */
export function limitHeapGrowth(): void {
  setFlagsFromString(HEAP_GROWTH);
}
