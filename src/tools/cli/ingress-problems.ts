import { describeMissingGrant } from './status-problems.js';
import { keyOf } from '../../control-plane/apis/meta.js';
import { type FileProblem, problemNameOf } from '../../control-plane/files/file-problem.js';
import type { FilesState } from '../../control-plane/files/files-state.js';
import { describeMissing, isDescribed } from '../../control-plane/files/near-miss.js';
import { type TrackedObject, lineOf } from '../../control-plane/files/tracked-object.js';
import { absentObjectIn } from '../../control-plane/graph/references/absence.js';
import { claimIngress } from '../../control-plane/ingress/claim-ingress.js';
import { classNameOf } from '../../control-plane/apis/ingress/ingress.js';
import { type IngressSettings, NGINX_CONTROLLER } from '../../control-plane/ingress/settings.js';
import type { PlannedEvent } from '../../control-plane/planning/events.js';
import { groupBy } from '../../shared/util/collections/collections.js';
import { type IngressFault, ingressFaults } from './ingress-faults.js';

type Problem = Pick<FileProblem, 'severity' | 'message'>;

/** What Events would report about Ingresses, except for what `known` has already. */
export function ingressEventProblems(
  events: readonly PlannedEvent[],
  state: FilesState,
  known: readonly FileProblem[],
): readonly FileProblem[] {
  const reported = groupBy(
    known,
    ({ object }) => `${object?.kind ?? ''}/${object?.namespace ?? ''}/${object?.name ?? ''}`,
  );
  return ingressFaults(events).flatMap((fault) => {
    const key = `${fault.object.kind}/${fault.object.namespace}/${fault.object.name}`;
    const tracked = state.objects.get(key);
    const problem = describeFault(fault, state);
    if (!tracked || !problem || reported.get(key)?.some(({ message }) => overlaps(message, problem.message)))
      return [];
    return [
      locate(
        tracked,
        /^(metadata\.annotations\[".*?"\]|data\[".*?"\]|spec[\w.[\]]*)/.exec(fault.message)?.[0] ?? '',
        problem,
      ),
    ];
  });
}

function overlaps(one: string, other: string): boolean {
  const cause = (message: string): string => message.slice(message.lastIndexOf(': ') + 1).trim();
  return one.includes(cause(other)) || other.includes(cause(one));
}

function describeFault({ message, failsRequests }: IngressFault, state: FilesState): Problem | undefined {
  const grant = describeMissingGrant(message, state);
  if (grant) return grant;
  const absent = absentObjectIn(message);
  if (!absent) return { severity: failsRequests ? 'error' : 'warning', message };
  if (isDescribed(absent.kind, absent.key, state)) return undefined;
  const missing = describeMissing(absent.kind, absent.key, state);
  return { severity: missing.severity, message: `${absent.context}${missing.message}` };
}

/** Ingresses that no served class claims, one problem for each class. */
export function ingressClassProblems(state: FilesState, settings: IngressSettings): readonly FileProblem[] {
  const { Ingress: ingresses, IngressClass: classes } = state.cluster;
  const unclaimed = [...ingresses.values()].filter((ingress) => !claimIngress(ingress, classes, settings));
  return [...groupBy(unclaimed, classNameOf)].flatMap(([name, [first, ...others]]) => {
    const tracked = first && state.objects.get(`Ingress/${keyOf(first)}`);
    const problem = describeClass(name, state, settings);
    if (!tracked || !problem) return [];
    const more = others.length === 0 ? '' : ` (also for ${String(others.length)} more)`;
    return [
      locate(tracked, 'spec.ingressClassName', {
        ...problem,
        message: `spec.ingressClassName: ${problem.message}${more}`,
      }),
    ];
  });
}

function describeClass(
  name: string | undefined,
  state: FilesState,
  settings: IngressSettings,
): Problem | undefined {
  if (name === undefined)
    return {
      severity: 'warning',
      message: 'is not set, and these files have no default IngressClass that the gateway serves',
    };
  if (!isDescribed('IngressClass', name, state)) return describeMissing('IngressClass', name, state);
  const controller = state.cluster.IngressClass.get(name)?.spec.controller;
  if (controller === undefined || settings.controllers.has(controller)) return undefined;
  return {
    severity: controller === NGINX_CONTROLLER ? 'warning' : 'note',
    message: `IngressClass ${name} is not served: add ${controller} to kubernetes.ingress.controllers, and pass that file with --config`,
  };
}

function locate({ found, object }: TrackedObject, path: string, problem: Problem): FileProblem {
  return { ...problem, path: '', file: found.file, line: lineOf(found, path), object: problemNameOf(object) };
}
