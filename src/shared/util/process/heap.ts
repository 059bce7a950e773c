/** V8 heap settings. They affect only the timing of garbage collection, so they can be set at run time. */
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

export const HEAP_FLAGS = [
  // By default V8 collects the old generation when the heap has grown up to fourfold since the last
  // collection. This limits the growth to 30 %. V8 marks concurrently, so more frequent collections cause no
  // stalls, and memory stays close to what is in use.
  '--heap-growing-percent=30',
  // The young generation keeps its initial size, which is 4 MB in threads that start later. A collection pauses the
  // thread for as long as it takes to copy the live objects, and during a large change all of them are live. With 2 MB,
  // HTTP/2 streams are promoted while in flight.
  '--semi-space-growth-factor=1',
  '--min-semi-space-size=4',
  // The little that is copied is done before a helper thread wakes up, and a helper without a free core would delay the
  // collection.
  '--no-parallel-scavenge',
];

/** In a smaller heap, the garbage from startup is not worth a pause. */
const LARGE_BYTES = 32e6;

/** Applies the settings to all threads from now on. */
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
