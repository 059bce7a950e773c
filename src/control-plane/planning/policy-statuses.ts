import type { Message } from '../../shared/causes/problem-message.js';
import { parseNamespacedName } from '../../shared/formats/object-keys.js';
import { GATEWAY_GROUP } from '../apis/groups.js';
import { GATEWAY_NAMESPACE } from '../apis/ingress/implied-names.js';
import type { ObjectRef } from '../apis/object-ref.js';
import type { Lookup } from '../graph/memory/lookup.js';
import type { WithIgnoredFields } from '../graph/nodes/unsupported-fields.js';
import type { TrafficPolicyNode } from '../graph/policies/traffic-policy.js';
import { type CachePolicyNode, winnerOf } from '../graph/policies/cache-policy.js';
import { cachePolicyConditions } from '../graph/conditions/cache-policy.js';
import type { Condition } from '../apis/meta.js';
import { describeTarget, type PolicyTarget } from '../graph/policies/policy-target.js';
import type { AttachedPolicy } from '../graph/policies/attached-policies.js';
import { ignoredFieldEvents } from './plan-events.js';
import { warningOf, type PlannedEvent } from './events.js';
import type { AncestorStatus } from './status-plan.js';
import { withEffect } from '../graph/conditions/condition.js';

/** By key of the target. */
export interface ReachRows {
  /** A served route meets it. */
  readonly reached: true;
  /** The status applies to a backend. */
  readonly backends: true;
}

export interface CacheReachRows extends ReachRows {
  readonly effective: true;
  readonly caching: true;
  readonly byTarget: readonly CachePolicyNode[];
}

/** An entry for each target, in their order. */
export function cachePolicyAncestors(
  { node, missing }: AttachedPolicy<CachePolicyNode>,
  reach: Lookup<CacheReachRows>,
  controllerName: string,
): readonly AncestorStatus[] {
  const evaluate = (target: PolicyTarget, absence: Message | undefined): Condition => {
    if (absence !== undefined) return cachePolicyConditions.targetNotFound(absence);
    const winner = winnerOf(reach.find('byTarget', target.key)) ?? node;
    return winner.id === node.id
      ? cachePolicyConditions.accepted()
      : cachePolicyConditions.conflicted(describeTarget(target), winner.id);
  };
  return entryForEach(node.targets, controllerName, (target, index) => {
    const verdict = node.refused ?? evaluate(target, missing[index]);
    const effective =
      verdict.status === 'True' ? effectiveOf(target, node, reach) : cachePolicyConditions.notAccepted();
    return [verdict, effective, node.resolvedRefs].map((one) =>
      withEffect(one, node.disablesCaching ? 'degraded' : 'ignored'),
    );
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

/** Distinguishes a policy that has no effect from a working one. */
function effectiveOf(
  target: PolicyTarget,
  { cachingFields, settings }: CachePolicyNode,
  reach: Lookup<CacheReachRows>,
): Condition {
  const name = describeTarget(target);
  if (!reach.find('backends', target.key)) {
    if (!reach.find('reached', target.key)) return cachePolicyConditions.notClaimed(name);
    if (!reach.find('effective', target.key))
      return Object.keys(settings).length === 0
        ? cachePolicyConditions.noSettings()
        : cachePolicyConditions.overridden(name);
  }
  const idle = reach.find('caching', target.key) ? [] : cachingFields;
  return idle.length > 0
    ? cachePolicyConditions.notCaching(idle.join(', '), name)
    : cachePolicyConditions.effective();
}

/** An entry for each Gateway that forwards to the policy's targets. */
export function trafficPolicyAncestors(
  { accepted, gateways }: TrafficPolicyNode,
  controllerName: string,
): readonly AncestorStatus[] {
  return gateways.map((gateway) =>
    gatewayAncestor(gateway, controllerName, [withEffect(accepted, 'ignored')]),
  );
}

/** A Warning for each ancestor at which the policy is not accepted or has a bad reference. */
export function policyEvents(
  node: WithIgnoredFields & { readonly ref: ObjectRef },
  ancestors: readonly AncestorStatus[],
): readonly PlannedEvent[] {
  if (ancestors.length === 0) return [];
  const faults = ancestors.flatMap(({ conditions }): readonly PlannedEvent[] => {
    const bad = (type: string): Condition | undefined =>
      conditions.find((one) => one.type === type && one.problems);
    const fault = bad('Accepted') ?? bad('ResolvedRefs');
    return fault ? [warningOf(node.ref, fault)] : [];
  });
  return [...faults, ...ignoredFieldEvents(node)];
}

/**
 * A status entry whose ancestor is the Gateway `namespace/name`. For Ingresses, the ancestor is their class: the API
 * server rejects the namespace of their implied Gateway, and with it the whole status.
 */
export function gatewayAncestor(
  gateway: string,
  controllerName: string,
  conditions: readonly Condition[],
): AncestorStatus {
  const { namespace, name } = parseNamespacedName(gateway);
  return {
    ancestorRef:
      namespace === GATEWAY_NAMESPACE
        ? { group: 'networking.k8s.io', kind: 'IngressClass', name }
        : { group: GATEWAY_GROUP, kind: 'Gateway', namespace, name },
    controllerName,
    conditions,
  };
}
