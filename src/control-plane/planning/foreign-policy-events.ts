import { warning, type PlannedEvent } from './events.js';
import type { StatusPlan } from './status-plan.js';
import { findPlanned } from './plan-order.js';

/** A policy of another product. */
export interface ForeignPolicy {
  /** Such as `SecurityPolicy shop/login of gateway.envoyproxy.io`. */
  readonly description: string;
  /** `kind/namespace/name` of what it is for. */
  readonly targets: readonly string[];
}

/**
 * A Warning on each object of this gateway that a policy of another product targets. What the policy
 * configures, such as a login or a limit, is not enforced here, which would otherwise go unnoticed until it
 * matters.
 */
export function foreignPolicyEvents(
  policies: readonly ForeignPolicy[],
  statuses: StatusPlan,
): readonly PlannedEvent[] {
  return policies.flatMap(({ description, targets }) =>
    [...new Set(targets)].flatMap((target) => {
      const [kind = '', namespace = '', name = ''] = target.split('/');
      const object = findPlanned(statuses, { kind, namespace, name });
      const message = `${description} targets this ${object?.kind ?? ''} but is not enforced, because trickster-gateway does not support it`;
      return object ? [warning(object, 'PolicyNotApplied', message)] : [];
    }),
  );
}
