import { withoutSection } from '../../shared/formats/object-keys.js';
import { type Message, problemsIn } from '../../shared/causes/problem-message.js';
import { perObject } from '../../shared/util/lazy.js';
import type { ObjectRef, ParentReference } from '../apis/object-ref.js';
import type { Graph } from '../graph/graph.js';
import type { RouteNode } from '../graph/nodes/route.js';
import { targetsOfRoute } from '../graph/policies/backend-targets.js';
import { targetKeysOf, wholeKeyOf } from '../graph/policies/policy-target.js';
import { isTricksterFilterRef } from '../graph/references/filter-ref.js';

export function keyOfRef({ kind, namespace = '', name }: ObjectRef | ParentReference): string {
  return `${kind}/${namespace}/${name}`;
}

/**
 * Returns the policies, targets and filters that this installation does not use. Another one may use them with other
 * Secrets and class parameters, so this one reports no status for them. Every installation reports a missing target.
 */
export function unusedObjects(graph: Graph, calledTargets: readonly string[]): ReadonlyMap<string, true> {
  const used = new Set([
    ...[...graph.gateways, ...graph.listenerSets].map(({ node }) => keyOfRef(node.ref)),
    ...[...graph.routes].flatMap(({ route }) => usedBy(route)),
    ...calledTargets.map(withoutSection),
  ]);
  const keys = graph.filters.map(({ ref }) => keyOfRef(ref));
  const { cache, tricksterTraffic } = graph.policies;
  for (const { node, missing } of [...cache.policies.values(), ...tricksterTraffic.policies.values()]) {
    const targets = node.targets.filter((_, index) => !isAbsent(missing[index])).map(wholeKeyOf);
    keys.push(...targets);
    const filters = 'filters' in node ? node.filters : [];
    if (targets.some((key) => used.has(key)))
      for (const { name } of filters ?? []) used.add(`TricksterFilter/${node.ref.namespace}/${name}`);
    else if (targets.length > 0) keys.push(keyOfRef(node.ref));
  }
  return new Map(keys.filter((key) => !used.has(key)).map((key) => [key, true]));
}

function isAbsent(missing: Message | undefined): boolean {
  return missing !== undefined && problemsIn(missing).some(({ reference }) => reference);
}

const usedBy = perObject((route: RouteNode): readonly string[] => [
  ...targetKeysOf(route),
  ...targetsOfRoute(route).map(({ namespace, service }) => `Service/${namespace}/${service}`),
  ...('backends' in route.rules ? [] : route.rules.rules)
    .flatMap((rule) => [rule, ...rule.backends].flatMap(({ filters }) => filters))
    .filter(({ filter }) => isTricksterFilterRef(filter))
    .map(({ filter }) => `TricksterFilter/${route.namespace}/${filter.extensionRef?.name ?? ''}`),
]);
