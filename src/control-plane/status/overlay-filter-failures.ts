import type { FilterFailureReport } from '../../shared/ir/filter-program.js';
import { filterConditions } from '../graph/conditions/trickster-filter.js';
import type { StatusPlan } from '../planning/status-plan.js';
import { mapStatuses } from './statuses-of-kind.js';

/** Reports on a TricksterFilter that a call of its current version has failed. */
export function overlayFilterFailures(
  plan: StatusPlan,
  failures: readonly FilterFailureReport[],
): StatusPlan {
  if (failures.length === 0) return plan;
  const byVersion = new Map(failures.map((failure) => [`${failure.filter} ${failure.revision}`, failure]));
  return mapStatuses(plan, ['TricksterFilter'], (status, { namespace, name }) => {
    if (status.shape !== 'filter') return status;
    const failure = byVersion.get(`${namespace}/${name} ${status.revision ?? ''}`);
    if (!failure) return status;
    const others = status.conditions.filter(({ type }) => type !== 'Healthy');
    return { ...status, conditions: [...others, filterConditions.failed(failure)] };
  });
}
