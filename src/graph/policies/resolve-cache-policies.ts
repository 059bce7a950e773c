import type { Condition } from '../../apis/meta.js';
import type { CachePolicyNode } from './cache-policy.js';
import { describeTarget, findMissing, type PolicyTarget, type Targets } from './policy-target.js';
import { cachePolicyConditions } from '../conditions/cache-policy.js';
import { compareAge } from '../conflicts/precedence.js';

/** Which policy governs each target. */
export interface CachePolicyResolution {
  /** By {@link PolicyTarget.key}. */
  readonly winners: ReadonlyMap<string, CachePolicyNode>;
  /** Of each policy, Accepted at each of its targets, in their order. */
  readonly accepted: ReadonlyMap<CachePolicyNode, readonly Condition[]>;
}

/** For each target the oldest usable policy; a faulty one governs nothing and is in nobody's way. */
export function resolveCachePolicies(
  nodes: readonly CachePolicyNode[],
  targets: Targets,
): CachePolicyResolution {
  const winners = new Map<string, CachePolicyNode>();
  const accepted = new Map<CachePolicyNode, readonly Condition[]>();
  for (const node of [...nodes].sort(compareAge)) {
    const conditions = node.targets.map((target) => judge(node, target, winners, targets));
    for (const [index, target] of node.targets.entries())
      if (conditions[index]?.status === 'True') winners.set(target.key, node);
    accepted.set(node, conditions);
  }
  return { winners, accepted };
}

function judge(
  node: CachePolicyNode,
  target: PolicyTarget,
  winners: ReadonlyMap<string, CachePolicyNode>,
  targets: Targets,
): Condition {
  if (node.refused) return node.refused;
  const missing = findMissing(target, targets);
  if (missing !== undefined) return cachePolicyConditions.targetNotFound(missing);
  const winner = winners.get(target.key);
  return winner
    ? cachePolicyConditions.conflicted(describeTarget(target), winner.id)
    : cachePolicyConditions.accepted();
}
