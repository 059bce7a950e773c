import { ingressOfRoute, isImplied } from '../../apis/ingress/implied-names.js';
import type { ParentReference } from '../../apis/object-ref.js';
import type { PolicyTargetGroups, PolicyTargetRef } from '../../apis/policy/policy-targets.js';
import { targetFault } from '../../apis/rules/policy-targets.js';
import { describeAbsent } from '../references/absence.js';
import type { ObjectsByKind } from '../../apis/objects.js';
import type { Lookup } from '../memory/lookup.js';

/** What a policy of ours governs. */
export interface PolicyTarget {
  /** As the status repeats it. */
  readonly ancestor: ParentReference;
  /** `kind/namespace/name`, and `/` and the section when one is given: where policies meet. */
  readonly key: string;
  readonly kind: string;
  /** `namespace/name`. */
  readonly id: string;
  readonly sectionName?: string;
  /** Why it can be no target. */
  readonly fault?: string;
}

interface Targeting {
  readonly metadata: { readonly namespace: string; readonly name: string };
  readonly spec: { readonly targetRefs: readonly PolicyTargetRef[] };
}

export function policyTargetsOf(
  { metadata, spec }: Targeting,
  groups: PolicyTargetGroups,
): readonly PolicyTarget[] {
  const seen = new Set<string>();
  return spec.targetRefs.map((ref, index) => {
    const { kind, name, sectionName, group = groups.get(kind) ?? '' } = ref;
    const id = `${metadata.namespace}/${name}`;
    const section = sectionName === undefined ? {} : { sectionName };
    const whole = isImplied(metadata) && kind === 'Ingress' ? annotationsOf(id) : `${kind}/${id}`;
    const key = sectionName === undefined ? whole : `${whole}/${sectionName}`;
    const fault = faultOf(ref, index, groups) ?? (seen.has(key) ? repeated(index) : undefined);
    seen.add(key);
    return {
      ancestor: { group, kind, namespace: metadata.namespace, name, ...section },
      key,
      kind,
      id,
      ...section,
      ...(fault !== undefined && { fault }),
    };
  });
}

function faultOf(ref: PolicyTargetRef, index: number, groups: PolicyTargetGroups): string | undefined {
  const field = `spec.targetRefs[${index}]`;
  for (const { path, message } of targetFault(ref, field, groups)) return `${path} ${message}`;
  return undefined;
}

function repeated(index: number): string {
  return `spec.targetRefs[${index}] names a target twice`;
}

/** Objects that can be targets. */
export type TargetRows = Pick<ObjectsByKind, (typeof TARGET_KINDS)[number]>;

const TARGET_KINDS = ['Gateway', 'HTTPRoute', 'GRPCRoute', 'Service', 'Ingress'] as const;

/** What of the target is not there. */
export function findMissing(target: PolicyTarget, targets: Lookup<TargetRows>): string | undefined {
  const { kind, id, sectionName } = target;
  const table = TARGET_KINDS.find((one) => one === kind);
  if (!table || !targets.find(table, id)) return describeAbsent(kind, id, ' in spec.targetRefs');
  if (sectionName === undefined || kind === 'Gateway' || sectionsOf(target, targets).includes(sectionName))
    return undefined;
  const section = kind === 'Service' ? 'port' : 'rule';
  return `${kind} ${id} in spec.targetRefs has no ${section} named "${sectionName}"`;
}

/** Names of the rules of a route or of the ports of a Service. */
function sectionsOf({ kind, id }: PolicyTarget, targets: Lookup<TargetRows>): readonly string[] {
  if (kind === 'Service') return targets.find('Service', id)?.spec.ports.map(({ name }) => name) ?? [];
  const route = targets.find(kind === 'GRPCRoute' ? kind : 'HTTPRoute', id);
  return (route?.spec.rules ?? []).flatMap(({ name }) => name ?? []);
}

export function describeTarget({ kind, id, sectionName }: PolicyTarget): string {
  if (sectionName === undefined) return `${kind} ${id}`;
  return `${kind === 'Service' ? 'port' : 'rule'} ${sectionName} of ${kind} ${id}`;
}

/**
 * By which policies name a route, least specific first: an Ingress is what its routes were made of, and what policies say of it
 * comes before its annotations.
 */
export function targetKeysOf({
  kind,
  namespace,
  name,
}: {
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
}): readonly string[] {
  const made = ingressOfRoute(name);
  if (!made) return [`${kind}/${namespace}/${name}`];
  const id = `${namespace}/${made.name}`;
  return [annotationsOf(id), `Ingress/${id}`];
}

function annotationsOf(ingress: string): string {
  return `Ingress/${ingress}/annotations`;
}
