import { GATEWAY_GROUP } from '../apis/groups.js';
import type { CachePolicyReach } from '../graph/policies/policies.js';
import type { TrafficPolicyNode } from '../graph/policies/traffic-policy.js';
import type { CachePolicyNode } from '../graph/policies/cache-policy.js';
import { cachePolicyConditions } from '../graph/conditions/cache-policy.js';
import type { Condition } from '../apis/meta.js';
import { describeTarget, type PolicyTarget } from '../graph/policies/policy-target.js';
import type { CachePolicyResolution } from '../graph/policies/resolve-cache-policies.js';
import type { TricksterTrafficNode } from '../graph/policies/trickster-traffic/trickster-traffic-node.js';
import { ignoredFieldEvents } from './plan-events.js';
import { warningOf, type PlannedEvent } from './events.js';
import type { AncestorStatus } from './status-plan.js';
import type { BackendTlsNode } from '../graph/policies/backend-tls-policy.js';

/** An entry for each target, in their order. */
export function cachePolicyAncestors(
  node: CachePolicyNode,
  { accepted }: CachePolicyResolution,
  reach: CachePolicyReach,
  controllerName: string,
): readonly AncestorStatus[] {
  const conditions = accepted.get(node) ?? [];
  return entryForEach(node.targets, controllerName, (target, index) => {
    const verdict = conditions[index] ?? cachePolicyConditions.accepted();
    const effective =
      verdict.status === 'True'
        ? effectiveOf(target, node.cachingFields, reach)
        : cachePolicyConditions.notAccepted();
    return [verdict, effective, node.resolvedRefs];
  });
}

/** A target that is named twice has one entry. */
export function entryForEach(
  targets: readonly PolicyTarget[],
  controllerName: string,
  conditionsOf: (target: PolicyTarget, index: number) => readonly Condition[],
): readonly AncestorStatus[] {
  const entries = new Map<string, AncestorStatus>();
  for (const [index, target] of targets.entries()) {
    const { ancestor: ancestorRef, key } = target;
    if (!entries.has(key))
      entries.set(key, { ancestorRef, controllerName, conditions: conditionsOf(target, index) });
  }
  return [...entries.values()];
}

/** Tells an inert policy from a working one. */
function effectiveOf(
  target: PolicyTarget,
  cachingFields: readonly string[],
  { reached, effective, caching }: CachePolicyReach,
): Condition {
  const name = describeTarget(target);
  if (!reached.has(target.key)) return cachePolicyConditions.notClaimed(name);
  if (!effective.has(target.key)) return cachePolicyConditions.overridden(name);
  const idle = caching.has(target.key) ? [] : cachingFields;
  return idle.length > 0
    ? cachePolicyConditions.notCaching(idle.join(', '), name)
    : cachePolicyConditions.effective();
}

/** An entry for each Gateway that sends to what the policy governs. */
export function trafficPolicyAncestors(
  { accepted, gateways }: TrafficPolicyNode,
  controllerName: string,
): readonly AncestorStatus[] {
  return gateways.map((gateway) => {
    const [namespace = '', name = ''] = gateway.split('/');
    return {
      ancestorRef: { group: GATEWAY_GROUP, kind: 'Gateway', namespace, name },
      controllerName,
      conditions: [accepted],
    };
  });
}

/** A Warning for each ancestor at which the policy is not accepted or has a bad reference. */
export function policyEvents(
  node: CachePolicyNode | TricksterTrafficNode | BackendTlsNode,
  ancestors: readonly AncestorStatus[],
): readonly PlannedEvent[] {
  if (ancestors.length === 0) return [];
  const faults = ancestors.flatMap(({ conditions }): readonly PlannedEvent[] => {
    const bad = (type: string): Condition | undefined =>
      conditions.find((one) => one.type === type && one.status === 'False');
    const fault = bad('Accepted') ?? bad('ResolvedRefs');
    return fault ? [warningOf(node.ref, fault)] : [];
  });
  return [...faults, ...ignoredFieldEvents(node)];
}
