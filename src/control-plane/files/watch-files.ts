import {
  concatMap,
  distinctUntilChanged,
  EMPTY,
  filter,
  map,
  merge,
  Observable,
  of,
  pipe,
  Subject,
  tap,
  timer,
  type OperatorFunction,
} from 'rxjs';

import { DirectoryWatches } from './directory-watches.js';
import { FileReader, type Contents, type Hints } from './file-reader.js';
import type { FileReading } from './file-reading.js';
import { PollPace } from './poll-pace.js';
import { gatherBursts, type BurstTimes } from '../../shared/util/async/gather-bursts.js';
import { observeSteps } from '../../shared/util/async/observe-steps.js';
import type { Steps } from '../../shared/util/async/steps.js';

export interface WatchTiming extends BurstTimes {
  /** The interval of full scans, which run even without a notification. Network file systems send none. */
  readonly pollMs: number;
  /** The delay before checking a missing root again, or a file that may be in the middle of being written. */
  readonly againMs: number;
}

export const DEFAULT_TIMING: WatchTiming = { quietMs: 10, maxMs: 250, pollMs: 10_000, againMs: 250 };

/**
 * Emits the contents of a directory or file, first when all of it has been read and then after each change.
 * The watches end with the subscription.
 */
export function watchFiles(
  root: string,
  timing: WatchTiming = DEFAULT_TIMING,
): Observable<ReadonlyMap<string, FileReading>> {
  return new Observable((subscriber) => {
    const hints = new Subject<string | undefined>();
    const watches = new DirectoryWatches((path) => {
      hints.next(path);
    });
    const reader = new FileReader([root], {
      onDirectory: (directory) => {
        watches.open(directory);
      },
      graceMs: timing.againMs,
    });
    const pace = new PollPace();
    const batches = merge(
      of([undefined]),
      hints.pipe(gatherBursts(timing)),
      timer(timing.pollMs, timing.pollMs).pipe(
        filter(() => pace.isDue(performance.now())),
        map(() => [undefined]),
      ),
    );
    let again: NodeJS.Timeout | undefined;
    /** Replaced by a new set after each full scan. */
    let walked: ReadonlySet<string> | undefined;
    const lookAgain = ({ missing, leaving }: Contents): void => {
      clearTimeout(again);
      if (!missing && leaving.length === 0) return;
      again = setTimeout(() => {
        for (const hint of missing ? [undefined] : leaving) hints.next(hint);
      }, timing.againMs);
    };
    function* read(batch: Hints): Steps<Contents['files']> {
      const begunMs = performance.now();
      const contents = yield* reader.readInSteps(batch);
      watches.keep(contents.directories);
      if (contents.directories !== walked) {
        walked = contents.directories;
        const isNotified = !contents.hasLinks && watches.cover(walked);
        pace.lookedAtAll({ begunMs, endedMs: performance.now(), isNotified });
      }
      pace.notified(batch.length);
      lookAgain(contents);
      return contents.files;
    }
    const reading = batches.pipe(inSuccession(read), distinctUntilChanged());
    subscriber.add(() => {
      clearTimeout(again);
      watches.close();
    });
    subscriber.add(reading.subscribe(subscriber));
  });
}

/** Runs one read at a time. Hints that arrive meanwhile are batched into the next read. */
function inSuccession<T>(read: (batch: Hints) => Steps<T>): OperatorFunction<Hints, T> {
  const waiting: Hints[] = [];
  return pipe(
    tap((batch: Hints) => waiting.push(batch)),
    concatMap(() => (waiting.length === 0 ? EMPTY : observeSteps(read(waiting.splice(0).flat())))),
  );
}
