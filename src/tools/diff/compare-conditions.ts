import type { Condition } from '../../control-plane/apis/meta.js';
import { isBad } from '../../control-plane/planning/condition-state.js';
import type { PlannedStatus, StatusPlan } from '../../control-plane/planning/status-plan.js';
import type { FindingSet } from './finding-set.js';
import { partsOf } from '../../control-plane/planning/planned-problems.js';

/** Limits the objects that the note on unresolved references names. */
const MAX_NAMED = 3;

interface BadCondition {
  readonly subject: string;
  readonly part: string;
  readonly condition: Condition;
}

/** Reports the conditions that turn bad, of objects in any namespace. */
export function compareConditions(before: StatusPlan, after: StatusPlan, findings: FindingSet): void {
  const old = badConditions(before);
  const known = new Set(old.map(keyOf));
  const remaining = new Set([...after].map(subjectOf));
  // A removed route may have served requests with a backend that the inputs lack.
  for (const { subject, condition } of old)
    if (condition.reason === 'BackendNotFound' && !remaining.has(subject))
      findings.addInconclusive(
        subject,
        'it is no longer served, but its backend is not in the inputs, so its traffic was not compared',
      );
  const unresolved = new Set<string>();
  for (const bad of badConditions(after)) {
    const { subject, part, condition } = bad;
    const { type, status, reason, message } = condition;
    if (!known.has(keyOf(bad))) {
      findings.add({
        kind: 'condition',
        subject,
        paths: [],
        message: `${part}${type}=${status} (${reason}): ${message}`,
      });
    } else if (type === 'ResolvedRefs' || reason === 'InvalidParameters') unresolved.add(subject);
  }
  for (const { object } of [...after].filter(lacksAddress))
    findings.addInconclusive(
      `Gateway ${object.namespace}/${object.name}`,
      'the Gateway gets no address from these manifests, so its traffic was not compared; add its AddressPool to the inputs, or run validate',
    );
  if (unresolved.size === 0) return;
  const names = [...unresolved].slice(0, MAX_NAMED).join(', ');
  const more = unresolved.size > MAX_NAMED ? ` and ${unresolved.size - MAX_NAMED} more` : '';
  findings.addInconclusive(
    names + more,
    'references are unresolved in both inputs, so the traffic that depends on them was not compared; add the missing objects to the inputs',
  );
}

function lacksAddress({ status }: PlannedStatus): boolean {
  return (
    status.shape === 'gateway' &&
    status.conditions.some(({ reason }) => reason === 'AddressNotAssigned') &&
    status.listeners.every(({ sockets }) => sockets.length === 0)
  );
}

function subjectOf({ object: { kind, namespace, name } }: PlannedStatus): string {
  return `${kind} ${namespace === '' ? '' : `${namespace}/`}${name}`;
}

function keyOf({ subject, part, condition }: BadCondition): string {
  return `${subject} ${part} ${condition.type} ${condition.reason}`;
}

export function badConditions(plan: StatusPlan): readonly BadCondition[] {
  return [...plan].flatMap((planned) => {
    const { status } = planned;
    const subject = subjectOf(planned);
    const parents = status.shape === 'route' && status.parents.length > 1 ? status.parents : [];
    return partsOf(status).flatMap(({ name: listener, conditions }, index) => {
      const parent = parents[index]?.parentRef.name;
      const part = (listener ? `listener ${listener}: ` : '') + (parent ? `parent ${parent}: ` : '');
      return conditions.filter(isReportable).map((condition) => ({ subject, part, condition }));
    });
  });
}

/** Only a cluster assigns addresses, so no manifest is at fault for a missing one. */
function isReportable(condition: Condition): boolean {
  return (
    isBad(condition) &&
    condition.type !== 'AddressesAssigned' &&
    condition.reason !== 'AddressNotAssigned' &&
    condition.reason !== 'Pending'
  );
}
