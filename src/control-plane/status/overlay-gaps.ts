import { mapProblems, type ProblemRecord } from '../../shared/causes/problem-message.js';
import { parseNamespacedName } from '../../shared/formats/object-keys.js';
import type { ClusterSnapshot } from '../apis/cluster-snapshot.js';
import type { Condition } from '../apis/meta.js';
import { DELETED_ROUTE, describeGaps, gapOf, isReported, type SourceGap } from '../apis/source-gaps.js';
import { sourcesNotCurrent } from '../graph/conditions/sources.js';
import type { PlannedEvent } from '../planning/events.js';
import type { DesiredStatus, StatusPlan } from '../planning/status-plan.js';
import { KINDS } from '../apis/kinds.js';
import { mapSame, mapStatuses } from './statuses-of-kind.js';
import { PROBLEMS } from '../../shared/causes/object-problems.js';

/** A longer message would not be read. */
const MAX_SENTENCES = 5;

type Knowledge = Pick<ClusterSnapshot, 'gaps'>;

/** Names the sources that are not current on GatewayClasses and Gateways, and calls no unknown object missing. */
export function overlayGaps(plan: StatusPlan, { gaps: all = [] }: Knowledge): StatusPlan {
  const gaps = all.filter(isReported);
  if (gaps.length === 0) return plan;
  const correct = (one: Condition): Condition =>
    mapProblems(one, (problem) => {
      const cause = unknownCause(problem, gaps);
      return cause === undefined ? problem : { ...problem, cause, fix: PROBLEMS.Stale.fix };
    });
  const kinds = KINDS.map(({ kind }) => kind);
  const corrected = mapStatuses(plan, kinds, (status) => mapConditions(status, correct));
  // A single object is named in the conditions of the objects that refer to it.
  const sources = gaps.filter(({ name }) => name === undefined);
  if (sources.length === 0) return corrected;
  const reason = sources.some(({ state }) => state === 'unreadable') ? 'Unreadable' : 'Stale';
  const message = describeGaps(sources).slice(0, MAX_SENTENCES).join('; ');
  const notCurrent = sourcesNotCurrent(reason, message);
  return mapStatuses(corrected, ['GatewayClass', 'Gateway'], (status) =>
    'conditions' in status ? { ...status, conditions: [...status.conditions, notCurrent] } : status,
  );
}

/** Drops the Events that call an unknown object missing, or that only follow from closing a deleted route. */
export function withoutUnfounded(
  events: readonly PlannedEvent[],
  { gaps = [] }: Knowledge,
): readonly PlannedEvent[] {
  if (gaps.length === 0) return events;
  return events.filter(({ problems = [] }) =>
    problems.every((one) => !isAboutDeletedRoute(one) && unknownCause(one, gaps) === undefined),
  );
}

/** A deleted route is closed by a requirement, or by backends that have no object's name. */
function isAboutDeletedRoute({ id, reference }: ProblemRecord): boolean {
  return id === 'RouteDeleted' || parseNamespacedName(reference?.key ?? '').name === DELETED_ROUTE;
}

/** The corrected cause, if an object or a grant seems absent while its source is not current. */
function unknownCause(problem: ProblemRecord, gaps: readonly SourceGap[]): string | undefined {
  if (
    !problem.reference ||
    ['invalid', 'unread'].includes(problem.reference.state) ||
    isAboutDeletedRoute(problem)
  )
    return undefined;
  const { kind, key, state } = problem.reference;
  const { namespace, name } = parseNamespacedName(key);
  const gap = gapOf(
    { gaps },
    state === 'absent' ? { kind, namespace, name } : { kind: 'ReferenceGrant', namespace },
  );
  if (!gap) return undefined;
  return state === 'absent'
    ? `${kind} ${key} is unknown, because its source is ${gap.state}`
    : `the ReferenceGrants of namespace ${namespace} are ${gap.state}`;
}

/** Returns the same status if no condition changed. */
function mapConditions(status: DesiredStatus, change: (condition: Condition) => Condition): DesiredStatus {
  const mapOwn = <T extends { readonly conditions: readonly Condition[] }>(owner: T): T => {
    const conditions = mapSame(owner.conditions, change);
    return conditions === owner.conditions ? owner : { ...owner, conditions };
  };
  if (status.shape === 'route') {
    const parents = mapSame(status.parents, mapOwn);
    return parents === status.parents ? status : { ...status, parents };
  }
  if (status.shape === 'policy') {
    const ancestors = mapSame(status.ancestors, mapOwn);
    return ancestors === status.ancestors ? status : { ...status, ancestors };
  }
  if (!('listeners' in status)) return mapOwn(status);
  const listeners = mapSame(status.listeners, mapOwn);
  return mapOwn(listeners === status.listeners ? status : { ...status, listeners });
}
