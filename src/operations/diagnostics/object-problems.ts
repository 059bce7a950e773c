/** Problems that follow from the objects alone, as the management port shows them. */
import type { ClusterSnapshot } from '../../control-plane/apis/cluster-snapshot.js';
import { KINDS } from '../../control-plane/apis/kinds.js';
import { keyOf } from '../../control-plane/apis/meta.js';
import { isBad } from '../../control-plane/planning/condition-state.js';
import { type PlannedEvent, warning } from '../../control-plane/planning/events.js';
import { withIgnoredAccessAnnotations } from '../../control-plane/planning/ignored-access-annotations.js';
import {
  absentTargets,
  type ObjectProblem,
  plannedProblems,
} from '../../control-plane/planning/planned-problems.js';
import type { StatusPlan } from '../../control-plane/planning/status-plan.js';
import { detailed, grantText } from '../../shared/causes/problem-message.js';
import { parseNamespacedName } from '../../shared/formats/object-keys.js';
import { nearestKey } from '../../shared/util/text/nearest-key.js';
import type { Problem } from '../management/api/overview.js';
import { objectId } from './object-ids.js';

/** Each suggestion compares a name with all objects of its kind. */
const MAX_SUGGESTIONS = 20;
const NO_ADDRESS = detailed('The Ingress has no address.', { effect: 'degraded' });

export interface PlannedObjects {
  readonly cluster: ClusterSnapshot;
  readonly statuses: StatusPlan;
  readonly events: readonly PlannedEvent[];
}

export function objectProblems(
  { cluster, statuses, events }: PlannedObjects,
  isStandalone: boolean,
): readonly Problem[] {
  const withoutAddress = statuses.flatMap(({ object, status }) =>
    status.shape === 'ingress' && status.addresses.length === 0
      ? [warning(object, 'AddressNotAssigned', NO_ADDRESS)]
      : [],
  );
  const warnings = [...events, ...withoutAddress, ...absentTargets(cluster)];
  const problems = withIgnoredAccessAnnotations(plannedProblems(statuses, warnings), statuses, cluster);
  return problems.map((problem, index) => {
    const { id, object, field, effect, fix, standaloneFix = fix, listener, condition } = problem;
    const part = listener ? `Listener ${listener}: ` : '';
    return {
      severity: isError(problem) ? 'error' : 'warning',
      subject: objectId(object),
      cause: part + problem.location + problem.cause,
      id,
      field,
      effect,
      fix:
        (isStandalone ? standaloneFix : fix) + (index < MAX_SUGGESTIONS ? suggestion(problem, cluster) : ''),
      // The status of an Ingress has no conditions.
      ...(condition &&
        object.kind !== 'Ingress' && {
          isCondition: true,
          condition: { type: condition.type, reason: condition.reason, listener },
        }),
    };
  });
}

/** An invalid certificate is an error although requests are served. */
function isError({ object, effect, condition, event }: ObjectProblem): boolean {
  if (condition) return isBad(condition) && condition.type !== 'Effective';
  if (event?.reason === 'InvalidCertificate') return true;
  return object.kind === 'Ingress' ? effect === 'closed' : event?.reason === 'Rejected';
}

/** Names a grant that trusts the namespace `from`, and so was probably meant to permit the reference. */
function nearestGrant(from: string, to: string, cluster: ClusterSnapshot): string {
  const grants = [...cluster.ReferenceGrant.values()].filter(({ spec }) =>
    spec.from.some(({ namespace }) => namespace === from),
  );
  const [different, misplaced] = [to, from].map((one) =>
    grants.find(({ metadata }) => metadata.namespace === one),
  );
  if (different)
    return ` ReferenceGrant ${keyOf(different)} has ${grantText(different.spec.from, different.spec.to)}.`;
  return misplaced ? ` ReferenceGrant ${keyOf(misplaced)} is in the wrong namespace.` : '';
}

function suggestion({ object, reference }: ObjectProblem, cluster: ClusterSnapshot): string {
  if (reference?.state === 'forbidden')
    return nearestGrant(object.namespace, parseNamespacedName(reference.key).namespace, cluster);
  // The cause has the suggestion for a parent or a class.
  if (reference?.state !== 'absent' || /^(?:Gateway|ListenerSet)/.test(reference.kind)) return '';
  const kind = KINDS.find((one) => one.kind === reference.kind)?.kind;
  const meant = kind && nearestKey(reference.key, cluster[kind].keys())?.key;
  return meant === undefined || meant === reference.key ? '' : ` Did you mean ${meant}?`;
}
