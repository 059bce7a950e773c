/** How V8 keeps its heaps. Whatever is set here only changes when it collects, so it may be set while it runs. */
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

export const HEAP_FLAGS = [
  // V8 looks for garbage among old objects when a heap is up to four times as large as after the last time. Here it may be
  // larger by 30 %: V8 marks beside the work, so doing it more often holds nobody up, and memory stays near to what is in use.
  '--heap-growing-percent=30',
  // The space for young objects keeps its first size, in threads that start later 4 MB. Collecting it holds the thread for
  // as long as it takes to copy what lives, and in a large change all of it does. With 2 MB streams of HTTP/2 grow old in flight.
  '--semi-space-growth-factor=1',
  '--min-semi-space-size=4',
  // So little is copied before a helper has woken up, and one that is not given a core would be waited for.
  '--no-parallel-scavenge',
];

/** What a start leaves behind in a smaller heap is not worth a pause. */
const LARGE_BYTES = 32e6;

/** For all threads, from now on. */
export function limitHeaps(): void {
  for (const flag of HEAP_FLAGS) setFlagsFromString(flag);
}

/**
 * Gives back to the system what a large first configuration has left behind: a third of the heap, which V8 would keep until
 * as much garbage has come again. It holds the thread for some ms for each MB, so it is for one that serves nobody.
 */
export function compactHeap(): void {
  if (getHeapStatistics().used_heap_size < LARGE_BYTES) return;
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as NodeJS.GCFunction;
  collect({ type: 'major', flavor: 'last-resort' });
}
