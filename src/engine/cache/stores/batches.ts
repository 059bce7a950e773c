import { setImmediate as nextTurn } from 'node:timers/promises';

/**
 * The number of objects checked before yielding. It takes a few milliseconds if all of them are marked as
 * stale.
 */
const OBJECTS_AT_ONCE = 128;

/** Does long work in batches. The first batch runs synchronously, and the thread serves requests between the others. */
export async function inBatches<T>(runs: Iterable<T>, work: (run: T) => void): Promise<void> {
  let isFirst = true;
  for (const run of runs) {
    if (!isFirst) await nextTurn();
    isFirst = false;
    work(run);
  }
}

/** Groups the objects lazily into runs of {@link OBJECTS_AT_ONCE}. */
export function* runsOf<T>(objects: Iterable<T>): Generator<readonly T[]> {
  let run: T[] = [];
  for (const object of objects) {
    if (run.push(object) < OBJECTS_AT_ONCE) continue;
    yield run;
    run = [];
  }
  if (run.length > 0) yield run;
}
