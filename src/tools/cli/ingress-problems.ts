import { finalCauseOf, firstAbsenceOf, leadingFieldOf } from '../../shared/causes/message-facts.js';
import { msg, withMessage, type WithMessage } from '../../shared/causes/problem-message.js';
import { describeMissingGrant, type Verdict } from './status-problems.js';
import { keyOf } from '../../control-plane/apis/meta.js';
import { type FileProblem, problemNameOf } from '../../control-plane/files/file-problem.js';
import type { FilesState } from '../../control-plane/files/files-state.js';
import { describeMissing, isDescribed } from '../../control-plane/files/near-miss.js';
import { type TrackedObject, lineOf } from '../../control-plane/files/tracked-object.js';
import { claimIngress } from '../../control-plane/ingress/claim-ingress.js';
import { classNameOf } from '../../control-plane/apis/ingress/ingress.js';
import { type IngressSettings, NGINX_CONTROLLER } from '../../control-plane/ingress/settings.js';
import type { PlannedEvent } from '../../control-plane/planning/events.js';
import { groupBy } from '../../shared/util/collections/collections.js';
import { type IngressFault, ingressFaults } from './ingress-faults.js';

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
    if (!tracked || !problem || reported.get(key)?.some((one) => overlaps(one, problem))) return [];
    return [locate(tracked, leadingFieldOf(fault), problem)];
  });
}

/** One cause often shows at several fields, and an Event joins the causes of a route. */
function overlaps(one: WithMessage, other: WithMessage): boolean {
  return (
    one.message.includes(finalCauseOf(other).message) || other.message.includes(finalCauseOf(one).message)
  );
}

function describeFault(fault: IngressFault, state: FilesState): Verdict | undefined {
  const grant = describeMissingGrant(fault, state);
  if (grant) return grant;
  const absent = firstAbsenceOf(fault);
  if (!absent) return { severity: fault.failsRequests ? 'error' : 'warning', ...withMessage(fault) };
  if (isDescribed(absent.kind, absent.key, state)) return undefined;
  const missing = describeMissing(absent.kind, absent.key, state);
  return { severity: missing.severity, ...msg`${absent.context}${missing.message}` };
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
): Verdict | undefined {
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

function locate({ found, object }: TrackedObject, path: string, problem: Verdict): FileProblem {
  return { ...problem, path: '', file: found.file, line: lineOf(found, path), object: problemNameOf(object) };
}
