import type { Condition } from '../../../apis/meta.js';
import { tricksterTrafficConditions } from '../../conditions/trickster-traffic-policy.js';
import { compareAge } from '../../conflicts/precedence.js';
import { findMissing, type PolicyTarget, type Targets } from '../policy-target.js';
import type { TricksterTrafficNode } from './trickster-traffic-node.js';

/** Which policies govern each target. */
export interface TricksterTrafficResolution {
  /**
   * By {@link PolicyTarget.key}, youngest first: all of them hold, and where only one can, the last one does. Those that
   * close what they govern are among them.
   */
  readonly governing: ReadonlyMap<string, readonly TricksterTrafficNode[]>;
  /** Of each policy, Accepted at each of its targets, in their order. */
  readonly accepted: ReadonlyMap<TricksterTrafficNode, readonly Condition[]>;
}

export function resolveTricksterTraffic(
  nodes: readonly TricksterTrafficNode[],
  targets: Targets,
): TricksterTrafficResolution {
  const governing = new Map<string, TricksterTrafficNode[]>();
  const accepted = new Map<TricksterTrafficNode, readonly Condition[]>();
  for (const node of [...nodes].sort((a, b) => compareAge(b, a))) {
    const conditions = node.targets.map((target) => judge(node, target, targets));
    for (const [index, { key }] of node.targets.entries()) {
      if (conditions[index]?.status !== 'True' && !node.closes) continue;
      const others = governing.get(key);
      if (!others) governing.set(key, [node]);
      else if (!others.includes(node)) others.push(node);
    }
    accepted.set(node, conditions);
  }
  return { governing, accepted };
}

function judge(node: TricksterTrafficNode, target: PolicyTarget, targets: Targets): Condition {
  if (node.refused) return node.refused;
  const missing = findMissing(target, targets);
  return missing === undefined
    ? tricksterTrafficConditions.accepted()
    : tricksterTrafficConditions.targetNotFound(missing);
}
