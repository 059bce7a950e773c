import type { FilterFailureReport } from '../../shared/ir/filter-program.js';
import type { Condition } from '../apis/meta.js';
import { filterConditions } from '../graph/conditions/trickster-filter.js';
import { tricksterTrafficConditions } from '../graph/conditions/trickster-traffic-policy.js';
import type { PlannedEvent } from '../planning/events.js';
import type { StatusPlan } from '../planning/status-plan.js';
import { servingConditions } from './status-conditions.js';
import { textOfObject } from './status-key.js';
import { mapStatuses } from './statuses-of-kind.js';
import { atField, reportedAs, suffixed } from '../../shared/causes/problem-message.js';

/** A plan knows only that a Gateway waits for its Service. This adds why the Service cannot be written. */
export function overlayServiceProblems(plan: StatusPlan, problems: readonly PlannedEvent[]): StatusPlan {
  if (problems.length === 0) return plan;
  const messages = new Map(problems.map(({ object, message }) => [textOfObject(object), message]));
  return mapStatuses(plan, ['Gateway'], (status, object) => {
    const problem = messages.get(textOfObject(object));
    if (problem === undefined || status.shape !== 'gateway' || !status.conditions.some(isWaiting))
      return status;
    const conditions = status.conditions.map((one) =>
      isWaiting(one) ? { ...one, ...reportedAs('AddressNotAssigned', suffixed(one, `. ${problem}`)) } : one,
    );
    return { ...status, conditions };
  });
}

function isWaiting({ type, status }: Condition): boolean {
  return status === 'False' && (type === 'Programmed' || type === 'AddressesAssigned');
}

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

/** Reports on a policy that ModSecurity cannot load its rules. `problems` is by the key of the control. */
export function overlayFirewallProblems(plan: StatusPlan, problems: ReadonlyMap<string, string>): StatusPlan {
  if (problems.size === 0) return plan;
  return mapStatuses(plan, ['TricksterTrafficPolicy'], (status, { namespace, name }) => {
    const problem = problems.get(`waf/${namespace}/${name}`);
    if (status.shape !== 'policy' || problem === undefined) return status;
    const replace = (condition: Condition): Condition => {
      if (condition.status !== 'True') return condition;
      if (condition.type === 'Accepted')
        return tricksterTrafficConditions.invalid(atField('spec.waf', problem));
      return condition.type === 'Effective' ? servingConditions.rulesNotLoaded() : condition;
    };
    const ancestors = status.ancestors.map((one) => ({ ...one, conditions: one.conditions.map(replace) }));
    return { ...status, ancestors };
  });
}
