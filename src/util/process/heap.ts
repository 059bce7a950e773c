/** How V8 keeps its heaps. Whatever is set here only changes when it collects, so it may be set while it runs. */
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

export const HEAP_FLAGS = [
  // By default V8 collects the old generation when the heap has grown up to fourfold since the last
  // collection. This limits the growth to 30 %. V8 marks concurrently, so more frequent collections cause no
  // stalls, and memory stays close to what is in use.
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
 * Returns to the system the garbage of a large first configuration: a third of the heap, which V8 would keep
 * until as much garbage has accumulated again. It blocks the thread for a few ms per MB, so call it only on a
 * thread that serves no clients.
 */
export function compactHeap(): void {
  if (getHeapStatistics().used_heap_size < LARGE_BYTES) return;
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as NodeJS.GCFunction;
  collect({ type: 'major', flavor: 'last-resort' });
}
