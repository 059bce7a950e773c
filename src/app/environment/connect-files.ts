import { EMPTY, firstValueFrom, map, of, distinctUntilChanged } from 'rxjs';

import { existsIn, EMPTY_CLUSTER } from '../../control-plane/apis/cluster-snapshot.js';
import { type Kind, KINDS } from '../../control-plane/apis/kinds.js';
import { type FileProblem, formatProblem } from '../../control-plane/files/file-problem.js';
import { FileSource } from '../../control-plane/files/file-source.js';
import { NO_FILES } from '../../control-plane/files/fold-files.js';
import { lostRestrictions } from '../../control-plane/files/lost-restrictions.js';
import { watchMissingParents } from '../../control-plane/files/missing-parents.js';
import { DEFAULT_NAMESPACE, objectKey } from '../../control-plane/files/read-object.js';
import { DEFAULT_TIMING, type WatchTiming } from '../../control-plane/files/watch-files.js';
import { neverLeading } from '../../control-plane/kube/election/leadership.js';
import { NO_REPORTS } from '../../control-plane/purges/purge-report.js';
import { EventLog } from '../../control-plane/status/event-log.js';
import type { Options } from '../../options/schema.js';
import type { Logger } from '../../shared/telemetry/logger.js';
import type { Clock } from '../../shared/util/async/clock.js';
import { OperatorError } from '../../shared/util/errors.js';
import type { Environment } from './environment.js';
import type { FilesState } from '../../control-plane/files/files-state.js';
import type { Problem } from '../../operations/management/api/overview.js';
import { gatewayClassProblems, ingressClassProblems } from '../translation/class-problems.js';
import { ingressSettings } from '../translation/translation-settings.js';

export interface FilesOptions {
  readonly directory: string;
  readonly allowInvalidFiles?: boolean;
  readonly options: Options;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** The standalone mode: objects from files, Events in the log, statuses at the management port only. */
export function connectFiles({
  directory,
  allowInvalidFiles,
  options,
  clock,
  logger,
}: FilesOptions): Environment {
  const source = new FileSource(directory, { timing: timingOf(options.kubernetes.debounceMs) });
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
      problems$: source.state$.pipe(map(watchFileProblems(options))),
      requestSecrets: () => Promise.resolve(EMPTY_CLUSTER.Secret), // every Secret is in the snapshot already
    },
    writers: {
      leadership$: neverLeading().leadership$,
      purges: NO_REPORTS,
      outages: events,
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

/** The problems that no pass finds, because their objects are invalid or not served. */
export function watchFileProblems(options: Options): (state: FilesState) => readonly Problem[] {
  const missingParents = watchMissingParents();
  const ingress = ingressSettings(options);
  return (state) => {
    const { GatewayClass, Ingress } = state.cluster;
    const classes = gatewayClassProblems(state, options.kubernetes.controllerName);
    const servesNothing = classes.length === GatewayClass.size && Ingress.size === 0;
    return [
      ...[...state.problems, ...missingParents(state)].map((one) =>
        toProblem(one, one.severity !== 'note' && one.id !== 'InvalidAnnotation'),
      ),
      ...classes.map((one) => toProblem(one, servesNothing || one.severity !== 'note')),
      ...ingressClassProblems(state, ingress).map((one) => toProblem(one, false)),
    ];
  };
}

function toProblem(problem: FileProblem, isError: boolean): Problem {
  const {
    id,
    effect,
    object,
    path,
    field = path,
    fix = 'Correct the file. The gateway reloads it when it changes.',
  } = problem;
  return {
    severity: isError ? 'error' : 'warning',
    subject: (object && subjectOf(object)) ?? 'Object files',
    cause: formatProblem(problem),
    fix,
    ...(id && effect && { id, field, effect }),
  };
}

function subjectOf({ kind, namespace = DEFAULT_NAMESPACE, name }: NonNullable<FileProblem['object']>) {
  const known = KINDS.find((one) => one.kind === kind);
  return known && name ? objectKey(known.kind, known.namespaced ? namespace : undefined, name) : undefined;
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
