/**
 * An object whose change waits is still served in its old form, so it keeps its restrictions. Otherwise, deleting a
 * Gateway and then its policy would serve that Gateway without the policy.
 */
import { someField } from '../../shared/util/some-field.js';
import type { ClusterSnapshot } from '../apis/cluster-snapshot.js';
import { type ForeignPolicy, isBackendConfig } from '../apis/foreign-policy.js';
import { ancestorsOf } from '../apis/gap-scope.js';
import { KINDS } from '../apis/kinds.js';
import type { LabelSelector } from '../apis/label-selector.js';
import { keyOf, type KubernetesObject } from '../apis/meta.js';
import { ACCESS_ROLES } from '../apis/source-gaps.js';
import { selects } from '../graph/references/label-selector.js';

export type IsBlocked = (object: KubernetesObject) => boolean;

interface Targets {
  readonly targetRefs?: readonly { readonly kind: string; readonly name: string }[];
  readonly targetSelectors?: readonly (LabelSelector & { readonly kind: string })[];
}

const POLICY_KINDS = ['TricksterTrafficPolicy', 'TricksterCachePolicy', 'BackendTLSPolicy'] as const;

/** Tells the served policies, filters and ConfigMaps that apply to an object that is served in an outdated form. */
export function heldRestrictions(
  served: ClusterSnapshot,
  observed: ClusterSnapshot,
  isBlocked: IsBlocked,
): IsBlocked {
  const outdated = Map.groupBy(
    outdatedObjects(served, observed, isBlocked),
    ({ metadata }) => metadata.namespace,
  );
  if (outdated.size === 0) return () => false;
  const near = ({ metadata }: KubernetesObject): readonly KubernetesObject[] =>
    outdated.get(metadata.namespace) ?? [];
  const policies = POLICY_KINDS.flatMap((kind) =>
    [...served[kind].values()].filter((policy) => near(policy).some((one) => targets(policy.spec, one))),
  );
  const held = new Set<KubernetesObject>([
    ...policies,
    ...(served.foreignPolicies ?? []).filter((policy) => mayRestrict(policy, outdated)),
  ]);
  const direct = [...[...outdated.values()].flat(), ...policies];
  const filters = [...served.TricksterFilter.values()].filter((one) =>
    direct.some((user) => mentions(user, one)),
  );
  const users = [...direct, ...filters];
  const isUsed = (object: KubernetesObject): boolean => users.some((user) => mentions(user, object));
  return (object) =>
    held.has(object) ||
    ((object.kind === 'ConfigMap' ||
      object.kind === 'TricksterFilter' ||
      object.kind === 'TricksterCachePolicy') &&
      isUsed(object));
}

/**
 * The served objects whose change waits, those that are served through them, and their parents that the gap affects.
 * Other parents are left out, so that one namespace cannot hold back the policies of a Gateway that it shares.
 */
function outdatedObjects(
  served: ClusterSnapshot,
  observed: ClusterSnapshot,
  isBlocked: IsBlocked,
): readonly KubernetesObject[] {
  const kinds = KINDS.map(({ kind }) => kind).filter((kind) => ACCESS_ROLES[kind] === 'exposes');
  const waiting = new Set(
    kinds.flatMap((kind) =>
      [...served[kind]].flatMap(([key, old]): readonly KubernetesObject[] => {
        const next = observed[kind].get(key);
        return next !== old && (isBlocked(old) || (next !== undefined && isBlocked(next))) ? [old] : [];
      }),
    ),
  );
  if (waiting.size === 0) return [];
  const below = kinds
    .flatMap((kind): readonly KubernetesObject[] => [...served[kind].values()])
    .filter((one) => ancestorsOf(one, served).some((ancestor) => waiting.has(ancestor)));
  const above = new Set([...waiting].flatMap((one) => ancestorsOf(one, served)));
  return [...new Set([...waiting, ...below, ...[...above].filter(isBlocked)])];
}

function targets({ targetRefs = [], targetSelectors = [] }: Targets, object: KubernetesObject): boolean {
  const { name, labels = {} } = object.metadata;
  return (
    targetRefs.some((ref) =>
      ref.kind === 'Service' ? hasValue(object, ref.name) : ref.kind === object.kind && ref.name === name,
    ) || targetSelectors.some((selector) => selector.kind === object.kind && selects(selector, labels))
  );
}

/** A policy that selects pods, or objects of other namespaces, may apply to any of them. */
function mayRestrict(
  policy: ForeignPolicy,
  outdated: ReadonlyMap<string | undefined, readonly KubernetesObject[]>,
): boolean {
  const { metadata, targetRefs, workloadLabels } = policy;
  const targetSelectors = policy.targetSelectors.map(({ kind, selector }) => ({ ...selector, kind }));
  return (
    workloadLabels !== undefined ||
    (isBackendConfig(policy) && outdated.has(metadata.namespace)) ||
    policy.targetSelectors.some(({ namespaces }) => namespaces !== undefined) ||
    (outdated.get(metadata.namespace) ?? []).some((one) => targets({ targetRefs, targetSelectors }, one))
  );
}

function mentions(user: KubernetesObject, object: KubernetesObject): boolean {
  const { namespace, name } = object.metadata;
  const isNeighbor = user.metadata.namespace === namespace;
  const annotations = Object.values(user.metadata.annotations ?? {});
  return (
    annotations.includes(keyOf(object)) ||
    (isNeighbor && (annotations.includes(name) || hasValue(user, name)))
  );
}

function hasValue(object: KubernetesObject, text: string): boolean {
  return 'spec' in object && someField(object.spec, (_, value) => value === text);
}
