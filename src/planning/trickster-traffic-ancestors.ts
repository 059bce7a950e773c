import type { Condition } from '../apis/meta.js';
import { tricksterTrafficConditions } from '../graph/conditions/trickster-traffic-policy.js';
import { describeTarget, type PolicyTarget } from '../graph/policies/policy-target.js';
import type { TricksterTrafficNode } from '../graph/policies/trickster-traffic/trickster-traffic-node.js';
import type { TricksterTraffic } from '../graph/policies/trickster-traffic/trickster-traffic-resolver.js';
import { entryForEach } from './policy-statuses.js';
import type { AncestorStatus } from './status-plan.js';

/** An entry for each target, in their order. */
export function tricksterTrafficAncestors(
  node: TricksterTrafficNode,
  { accepted, reached }: TricksterTraffic,
  controllerName: string,
): readonly AncestorStatus[] {
  const conditions = accepted.get(node) ?? [];
  return entryForEach(node.targets, controllerName, (target, index) => {
    const verdict = conditions[index] ?? tricksterTrafficConditions.accepted();
    return [verdict, effectiveOf(node, target, verdict, reached), node.resolvedRefs];
  });
}

/** Tells an inert policy from a working one, and from one that nobody gets past. */
function effectiveOf(
  { closes }: TricksterTrafficNode,
  target: PolicyTarget,
  verdict: Condition,
  reached: ReadonlySet<string>,
): Condition {
  const isReached = reached.has(target.key);
  if (closes && isReached) return tricksterTrafficConditions.closed(describeTarget(target));
  if (verdict.status !== 'True') return tricksterTrafficConditions.notAccepted();
  return isReached
    ? tricksterTrafficConditions.effective()
    : tricksterTrafficConditions.notClaimed(describeTarget(target));
}
