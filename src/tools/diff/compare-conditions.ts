import type { Condition } from '../../control-plane/apis/meta.js';
import { isBad } from '../../control-plane/planning/condition-state.js';
import type { DesiredStatus, PlannedStatus, StatusPlan } from '../../control-plane/planning/status-plan.js';
import type { FindingSet } from './finding-set.js';

/** Limits the objects that the note on unresolved references names. */
const MAX_NAMED = 3;

interface BadCondition {
  readonly subject: string;
  readonly part: string;
  readonly condition: Condition;
}

/** Reports the conditions that turn bad, of objects in any namespace. */
export function compareConditions(before: StatusPlan, after: StatusPlan, findings: FindingSet): void {
  const known = new Set(badConditions(before).map(keyOf));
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
      'the Gateway gets no address from these manifests, so its traffic was not compared; add its AddressPool with --common, or run validate',
    );
  if (unresolved.size === 0) return;
  const names = [...unresolved].slice(0, MAX_NAMED).join(', ');
  const more = unresolved.size > MAX_NAMED ? ` and ${unresolved.size - MAX_NAMED} more` : '';
  findings.addInconclusive(
    names + more,
    'references are unresolved in both inputs, so the traffic that depends on them was not compared; add the missing objects with --common',
  );
}

function lacksAddress({ status }: PlannedStatus): boolean {
  return (
    status.shape === 'gateway' &&
    status.conditions.some(({ reason }) => reason === 'AddressNotAssigned') &&
    status.listeners.every(({ sockets }) => sockets.length === 0)
  );
}

function keyOf({ subject, part, condition }: BadCondition): string {
  return `${subject} ${part} ${condition.type} ${condition.reason}`;
}

export function badConditions(plan: StatusPlan): readonly BadCondition[] {
  return [...plan].flatMap(({ object: { kind, namespace, name }, status }) => {
    const subject = `${kind} ${namespace === '' ? '' : `${namespace}/`}${name}`;
    return partsOf(status).flatMap(([part, conditions]) =>
      conditions.filter(isReportable).map((condition) => ({ subject, part, condition })),
    );
  });
}

/** Conditions that only inform. */
const NOTES: ReadonlySet<string> = new Set(['OverlappingTLSConfig', 'InsecureFrontendValidationMode']);

/** Only a cluster assigns addresses, so no manifest is at fault for a missing one. */
function isReportable(condition: Condition): boolean {
  return (
    isBad(condition) &&
    !NOTES.has(condition.type) &&
    condition.type !== 'AddressesAssigned' &&
    condition.reason !== 'AddressNotAssigned' &&
    condition.reason !== 'Pending'
  );
}

function partsOf(
  status: DesiredStatus,
): readonly (readonly [part: string, conditions: readonly Condition[]])[] {
  switch (status.shape) {
    case 'filter':
    case 'gatewayclass':
    case 'ingress':
      return [['', status.conditions]];
    case 'gateway':
    case 'listenerset':
      return [
        ['', status.conditions],
        ...status.listeners.map(({ name, conditions }) => [`listener ${name}: `, conditions] as const),
      ];
    case 'route':
      return status.parents.map(({ parentRef, conditions }) => [
        status.parents.length > 1 ? `parent ${parentRef.name}: ` : '',
        conditions,
      ]);
    case 'policy':
      return status.ancestors.map(({ conditions }) => ['', conditions]);
  }
}
