import type { Condition } from '../apis/meta.js';
import { tricksterTrafficConditions } from '../graph/conditions/trickster-traffic-policy.js';
import { describeTarget, type PolicyTarget, wholeKeyOf } from '../graph/policies/policy-target.js';
import type { TricksterTrafficNode } from '../graph/policies/trickster-traffic/trickster-traffic-node.js';
import type { AttachedPolicy, Placement } from '../graph/policies/attached-policies.js';
import type { Lookup } from '../graph/memory/lookup.js';
import { entryForEach, type ReachRows } from './policy-statuses.js';
import type { AncestorStatus } from './status-plan.js';

/** An entry for each target, in their order. */
export function tricksterTrafficAncestors(
  { node, missing, placements }: AttachedPolicy<TricksterTrafficNode>,
  reach: Lookup<ReachRows>,
  controllerName: string,
): readonly AncestorStatus[] {
  return entryForEach(node.targets, controllerName, (target, index) => {
    const absence = missing[index];
    const verdict =
      node.refused ??
      (absence === undefined
        ? tricksterTrafficConditions.accepted()
        : tricksterTrafficConditions.targetNotFound(absence));
    return [verdict, effectiveOf(placements, target, verdict, reach), node.resolvedRefs, ...node.warnings];
  });
}

/** Distinguishes a policy that has no effect from a working one, and from one that denies every request. */
function effectiveOf(
  placements: readonly Placement<TricksterTrafficNode>[],
  target: PolicyTarget,
  verdict: Condition,
  reach: Lookup<ReachRows>,
): Condition {
  const isReached = reach.find('reached', target.key) ?? reach.find('backends', target.key);
  const closed = placements.find(
    ({ key, node }) =>
      node.closes &&
      [target.key, wholeKeyOf(target)].includes(key) &&
      (reach.find('reached', key) ?? reach.find('backends', key)),
  );
  if (closed) {
    const what = closed.key === target.key ? describeTarget(target) : `${target.kind} ${target.id}`;
    return tricksterTrafficConditions.closed(what);
  }
  if (verdict.status !== 'True') return tricksterTrafficConditions.notAccepted();
  return isReached
    ? tricksterTrafficConditions.effective()
    : tricksterTrafficConditions.notClaimed(describeTarget(target));
}
