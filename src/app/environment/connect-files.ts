import { EMPTY, combineLatest, firstValueFrom, map, of, distinctUntilChanged } from 'rxjs';

import { existsIn, EMPTY_CLUSTER } from '../../control-plane/apis/cluster-snapshot.js';
import { type Kind, KINDS } from '../../control-plane/apis/kinds.js';
import { formatProblem } from '../../control-plane/files/file-problem.js';
import { FileSource } from '../../control-plane/files/file-source.js';
import { NO_FILES } from '../../control-plane/files/fold-files.js';
import { lostRestrictions } from '../../control-plane/files/lost-restrictions.js';
import { watchMissingParents } from '../../control-plane/files/missing-parents.js';
import { DEFAULT_TIMING, type WatchTiming } from '../../control-plane/files/watch-files.js';
import { neverLeading } from '../../control-plane/kube/election/leadership.js';
import { NO_REPORTS } from '../../control-plane/purges/purge-report.js';
import { EventLog } from '../../control-plane/status/event-log.js';
import type { Logger } from '../../shared/telemetry/logger.js';
import type { Clock } from '../../shared/util/async/clock.js';
import { OperatorError } from '../../shared/util/errors.js';
import type { Environment } from './environment.js';

export interface FilesOptions {
  readonly directory: string;
  readonly allowInvalidFiles?: boolean;
  /** Changes that arrive within this many ms become one pass. */
  readonly debounceMs: number;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** The standalone mode: objects from files, Events in the log, statuses at the management port only. */
export function connectFiles({
  directory,
  allowInvalidFiles,
  debounceMs,
  clock,
  logger,
}: FilesOptions): Environment {
  const source = new FileSource(directory, { timing: timingOf(debounceMs) });
  const events = new EventLog(clock, logger);
  return {
    sources: {
      sourceOf: (kind) => source.sourceOf(kind),
      debounceMs: 0, // the source waits until nothing is written any more
      installedKinds$: of(new Set<Kind>(KINDS.map(({ kind }) => kind))),
      foreignPolicies$: source.state$.pipe(
        map(({ foreignPolicies }) => foreignPolicies),
        distinctUntilChanged(),
      ),
      gaps$: of([]),
      problems$: combineLatest([source.problems$, source.state$.pipe(map(watchMissingParents()))]).pipe(
        map((problems) => problems.flat().map(formatProblem)),
      ),
      requestSecrets: () => Promise.resolve(EMPTY_CLUSTER.Secret), // every Secret is in the snapshot already
    },
    writers: {
      leadership$: neverLeading().leadership$,
      purges: NO_REPORTS,
      publish: (outcome) => {
        events.publish(outcome.events, existsIn(outcome.cluster));
      },
      start: () => undefined,
      stop: () => Promise.resolve(),
    },
    sharedKeys$: EMPTY, // a file of keys is what replicas have in common here
    findMissing: () => [], // nobody else's status is known
    ...(allowInvalidFiles !== true && { checkInput: () => checkFiles(source) }),
    close: () => Promise.resolve(),
  };
}

async function checkFiles(source: FileSource): Promise<void> {
  const problems = lostRestrictions(await firstValueFrom(source.state$, { defaultValue: NO_FILES }));
  if (problems.length === 0) return;
  const advice =
    'The gateway does not start, because these files may restrict access. Correct or remove them, or serve the rest with --allow-invalid-files.';
  throw new OperatorError('ERR_CONFIG_INVALID', [...problems.map(formatProblem), advice].join('\n'));
}

/** One delay serves two purposes: files are written completely, and related changes become one pass. */
function timingOf(debounceMs: number): WatchTiming {
  const { quietMs, maxMs } = DEFAULT_TIMING;
  return {
    ...DEFAULT_TIMING,
    quietMs: Math.max(quietMs, debounceMs),
    maxMs: Math.max(maxMs, debounceMs * 5),
  };
}
