import type { Fields, NamespacedObject, Workspace } from './conversion.js';
import type { ConvertedRule } from './convert-rule.js';

/** Adds the policies of the rules, and returns the rules with the names that those policies refer to. */
export function addRulePolicies(
  converted: readonly ConvertedRule[],
  { kind, metadata }: NamespacedObject,
  workspace: Workspace,
): readonly Fields[] {
  const taken = new Set(converted.map(({ rule }) => rule['name']));
  const names = converted.map(({ rule: { name } }, index) => {
    let free = `rule-${index}`;
    while (taken.has(free)) free += '-x';
    return typeof name === 'string' ? name : free;
  });
  const groups = Map.groupBy(converted.entries(), ([index, { policies, hasOwnCounters, counters = index }]) =>
    JSON.stringify([policies, hasOwnCounters === true && counters]),
  );
  const target = { kind, name: metadata.name };
  for (const group of groups.values()) {
    const targetRefs =
      groups.size === 1 ? [target] : group.map(([index]) => ({ ...target, sectionName: names[index] }));
    for (const spec of group[0]?.[1].policies ?? [])
      workspace.addPolicy(metadata.namespace, metadata.name, { targetRefs, ...spec });
  }
  return converted.map(({ rule, policies }, index) =>
    groups.size > 1 && policies.length > 0 ? { name: names[index], ...rule } : rule,
  );
}
