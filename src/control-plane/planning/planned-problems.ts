/** The problems of a pass, each once. `status`, `validate`, `explain` and the dashboard all show this list. */
import { absentObject, atField, detailed, type ProblemRecord } from '../../shared/causes/problem-message.js';
import type { Condition } from '../apis/meta.js';
import { type ObjectRef, objectRefOf } from '../apis/object-ref.js';
import { type PlannedEvent, warning } from './events.js';
import type { DesiredStatus, ListenerStatus, StatusPlan } from './status-plan.js';
import type { ClusterSnapshot } from '../apis/cluster-snapshot.js';
import { KINDS } from '../apis/kinds.js';

export interface ObjectProblem extends ProblemRecord {
  readonly object: ObjectRef;
  readonly listener?: string | undefined;
  /** What reports it: a condition, or else only an Event. */
  readonly condition?: Condition;
  readonly event?: PlannedEvent;
}

export function plannedProblems(
  statuses: StatusPlan,
  events: readonly PlannedEvent[],
): readonly ObjectProblem[] {
  const ofConditions = statuses.flatMap(({ object, status }) =>
    partsOf(status).flatMap(({ name: listener, conditions }) =>
      conditions.flatMap((condition) =>
        (condition.problems ?? []).map((one) => ({ ...one, object, listener, condition })),
      ),
    ),
  );
  const ofEvents = events.flatMap((event) =>
    (event.problems ?? []).map((one) => ({ ...one, object: event.object, listener: event.part, event })),
  );
  const distinct = new Map<string, ObjectProblem>();
  for (const problem of [...ofConditions, ...ofEvents] satisfies readonly ObjectProblem[]) {
    const { object, listener, field, cause, reference } = problem;
    // The hosts and paths of an Ingress repeat their backend.
    const where = object.kind === 'Ingress' && reference ? '' : field;
    const key = JSON.stringify([object.kind, object.namespace, object.name, listener, where, cause]);
    // ResolvedRefs has the more specific reason.
    if (
      !distinct.has(key) ||
      (distinct.get(key)?.condition?.type === 'Accepted' &&
        'condition' in problem &&
        problem.condition.type === 'ResolvedRefs')
    )
      distinct.set(key, problem);
  }
  return [...distinct.values()];
}

interface StatusPart extends Pick<ListenerStatus, 'conditions'> {
  /** Of a listener. */
  readonly name?: string;
}

export function partsOf(status: DesiredStatus): readonly StatusPart[] {
  if (status.shape === 'route') return status.parents;
  if (status.shape === 'policy') return status.ancestors;
  return [status, ...('listeners' in status ? status.listeners : [])];
}

/** These policies have a status only at the Gateways that use their targets, so no condition reports an absent target. */
export function absentTargets(cluster: ClusterSnapshot): readonly PlannedEvent[] {
  if (cluster.gaps?.length) return [];
  const policies = [
    ...cluster.BackendTLSPolicy.values(),
    ...cluster.XBackendTrafficPolicy.values(),
    ...cluster.XTelemetryPolicy.values(),
  ];
  return policies.flatMap((policy) =>
    policy.spec.targetRefs.flatMap(({ kind, name }) => {
      const field = 'spec.targetRefs';
      const key = `${policy.metadata.namespace}/${name}`;
      const known = KINDS.find((one) => one.kind === kind);
      if (known && cluster[known.kind].has(key)) return [];
      const cause = known
        ? absentObject(kind, key, field)
        : atField(field, `${kind} is not a supported kind`);
      return warning(
        objectRefOf(policy.kind, policy),
        'TargetNotFound',
        detailed(cause, { effect: 'ignored' }),
      );
    }),
  );
}
