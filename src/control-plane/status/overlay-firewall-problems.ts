import { atField } from '../../shared/causes/problem-message.js';
import type { Condition } from '../apis/meta.js';
import { tricksterTrafficConditions } from '../graph/conditions/trickster-traffic-policy.js';
import type { StatusPlan } from '../planning/status-plan.js';
import { servingConditions } from './status-conditions.js';
import { mapStatuses } from './statuses-of-kind.js';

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
