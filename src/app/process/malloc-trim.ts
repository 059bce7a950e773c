import { loadKoffi } from '../../engine/transport/load-koffi.js';

let trim: { async(pad: number, done: () => void): void } | undefined;

/** Returns the free pages of glibc's allocator to the system, for all threads. Throws with another C library. */
export function mallocTrim(done: () => void): void {
  trim ??= loadKoffi().load(null).func('int malloc_trim(size_t)');
  // Runs in the thread pool, because it takes a few ms.
  trim.async(0, done);
}
