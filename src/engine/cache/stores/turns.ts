import { setImmediate as nextTurn } from 'node:timers/promises';

/** Objects that are looked at before others are let in: some milliseconds when all of them are marked as stale. */
const OBJECTS_AT_ONCE = 128;

/** Does long work in runs. The first one is done at once, and the thread serves between the others. */
export async function inTurns<T>(runs: Iterable<T>, work: (run: T) => void): Promise<void> {
  let isFirst = true;
  for (const run of runs) {
    if (!isFirst) await nextTurn();
    isFirst = false;
    work(run);
  }
}

/** In runs of {@link OBJECTS_AT_ONCE}, read while they are asked for. */
export function* runsOf<T>(objects: Iterable<T>): Generator<readonly T[]> {
  let run: T[] = [];
  for (const object of objects) {
    if (run.push(object) < OBJECTS_AT_ONCE) continue;
    yield run;
    run = [];
  }
  if (run.length > 0) yield run;
}
