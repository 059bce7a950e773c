/** Problems that follow from the objects alone: failing conditions, Warning Events and missing addresses. */
import { problemCaseOf } from '../../shared/causes/message-facts.js';
import { problemOf } from '../../shared/causes/object-problems.js';
import type { Condition } from '../../control-plane/apis/meta.js';
import type { Problem } from '../management/api/overview.js';
import { isBad } from '../../control-plane/planning/condition-state.js';
import { failsRequests, type PlannedEvent } from '../../control-plane/planning/events.js';
import type { DesiredStatus, PlannedStatus, StatusPlan } from '../../control-plane/planning/status-plan.js';
import { objectId } from './object-ids.js';

/** Conditions that do not keep requests from being served. */
const WARNING_TYPES: ReadonlySet<string> = new Set([
  'OverlappingTLSConfig',
  'InsecureFrontendValidationMode',
  'Effective',
]);
/** Reasons that only repeat what another condition of the object says. */
const CONSEQUENCES: ReadonlySet<string> = new Set([
  'ListenersNotValid',
  'ListenersNotResolved',
  'NotAccepted',
  'Pending',
  'Closed',
  'Invalid',
]);

export function objectProblems(statuses: StatusPlan, events: readonly PlannedEvent[]): readonly Problem[] {
  // Missing endpoints are reported from the configuration, without the Event's delay.
  const warnings = events.filter(({ type, reason }) => type === 'Warning' && reason !== 'NoEndpoints');
  const byObject = Map.groupBy(warnings, ({ object }) => objectId(object));
  const repeated = new Set<PlannedEvent>();
  const ofStatuses = statuses.flatMap((planned) => {
    const own = byObject.get(objectId(planned.object)) ?? [];
    for (const fault of own.length > 0 ? faultsOf(planned.status) : [])
      for (const event of own.filter((one) => repeats(one, fault))) repeated.add(event);
    return [...conditionProblems(planned), ...addressProblems(planned)];
  });
  return [...ofStatuses, ...warnings.filter((event) => !repeated.has(event)).map(eventProblem)];
}

function repeats(event: PlannedEvent, fault: Condition): boolean {
  return event.message.includes(fault.message);
}

/** Other kinds than Ingress have a failing condition for whatever closes them. An invalid certificate is an error although requests are served. */
function eventProblem(event: PlannedEvent): Problem {
  const { object, reason, message } = event;
  const isFailing = object.kind === 'Ingress' ? failsRequests(event) : reason === 'Rejected';
  return {
    severity: isFailing || reason === 'InvalidCertificate' ? 'error' : 'warning',
    subject: objectId(object),
    cause: message,
    fix: problemOf(event).fix,
  };
}

function conditionProblems({ object, status }: PlannedStatus): readonly Problem[] {
  const faults = faultsOf(status);
  const causes = faults.filter(({ reason }) => !CONSEQUENCES.has(reason));
  // One cause often shows in several conditions, and on several parents.
  const distinct = new Map(
    (causes.length > 0 ? causes : faults).map((fault) => [fault.part + fault.message, fault]),
  );
  return [...distinct.values()].map((fault) => ({
    severity: WARNING_TYPES.has(fault.type) ? 'warning' : 'error',
    subject: objectId(object),
    cause: `${fault.part}${fault.message}`,
    fix: problemOf({ reason: fault.reason, problem: problemCaseOf(fault) }).fix,
    // The status of an Ingress has no conditions.
    isCondition: status.shape !== 'ingress',
  }));
}

function addressProblems({ object, status }: PlannedStatus): readonly Problem[] {
  if (status.shape !== 'ingress' || status.addresses.length > 0) return [];
  return [
    {
      severity: 'warning',
      subject: objectId(object),
      cause: 'The Ingress has no address.',
      fix: problemOf({ reason: 'AddressNotAssigned' }).fix,
    },
  ];
}

function faultsOf(status: DesiredStatus): readonly (Condition & { readonly part: string })[] {
  const of = (conditions: readonly Condition[], part = '') =>
    conditions.filter(isBad).map((condition) => ({ ...condition, part }));
  if (status.shape === 'route') return status.parents.flatMap(({ conditions }) => of(conditions));
  if (status.shape === 'policy') return status.ancestors.flatMap(({ conditions }) => of(conditions));
  const listeners = 'listeners' in status ? status.listeners : [];
  return [
    ...of(status.conditions),
    ...listeners.flatMap(({ name, conditions }) => of(conditions, `Listener ${name}: `)),
  ];
}
