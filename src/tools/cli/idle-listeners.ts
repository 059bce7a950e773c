/**
 * The routes of a Gateway are often in other repositories. So a change cannot be judged if it affects only listeners on
 * which no route of the inputs has a backend. New listeners have no requests yet, and do not count.
 */
import { isDeepStrictEqual } from 'node:util';

import { type ClusterSnapshot, type ObjectMaps } from '../../control-plane/apis/cluster-snapshot.js';
import { readForeignPolicy } from '../../control-plane/apis/foreign-policy.js';
import { ROUTE_KINDS } from '../../control-plane/apis/gap-scope.js';
import type { KubernetesObject } from '../../control-plane/apis/meta.js';
import { foreignAttachments } from '../../control-plane/graph/policies/foreign/foreign-targets.js';
import { POLICY_KINDS } from '../../operations/diagnostics/policy-index.js';
import { parseObjectKey, routeObjectOf, withoutSection } from '../../shared/formats/object-keys.js';
import { recordOf } from '../../shared/util/is-record.js';
import { someField } from '../../shared/util/some-field.js';
import type { Version } from '../diff/diff-translations.js';

/** A Gateway or ListenerSet, and those of its listeners that a change affects. Without names, it affects all. */
interface Affected {
  readonly owner: string;
  readonly names: readonly string[];
}

/** Returns a function that finds the idle Gateway or ListenerSet that a changed object affects. */
export function idleOwners(versions: readonly [Version, Version]): (id: string) => string | undefined {
  const [before, after] = versions;
  const existing = before.configuration.listeners
    .flatMap(({ servers }) => servers)
    .flatMap((one) => one.listeners);
  const forwarding = new Set(versions.flatMap(forwardingListeners));
  const isIdle = ({ owner, names }: Affected): boolean => {
    const listeners = existing.filter((key) =>
      names.length > 0
        ? names.some((name) => key === `${owner}/${name}`)
        : [withoutSection(key), parentOf(key, before.cluster)].includes(owner),
    );
    return listeners.length > 0 && !listeners.some((key) => forwarding.has(key));
  };
  return (id) => {
    const affected = isListenerOwner(id)
      ? [{ owner: id, names: changedListeners(id, before.cluster, after.cluster) }]
      : versions.flatMap(({ cluster }) => targetsOf(id, cluster));
    return affected.find(isIdle)?.owner;
  };
}

function forwardingListeners({ cluster, configuration }: Version): readonly string[] {
  const routesByHost = new Map(
    [...configuration.virtualHosts].map(({ key, routes }) => [key, routes] as const),
  );
  const hasBackend = (key: string): boolean => {
    const { kind, namespace, name } = routeObjectOf(key);
    const known = ROUTE_KINDS.find((one) => one === kind);
    return (
      known === undefined ||
      someField(
        cluster[known].get(`${namespace}/${name}`)?.spec,
        (field, value) => field === 'backendRefs' && Array.isArray(value) && value.length > 0,
      )
    );
  };
  return configuration.listeners
    .flatMap(({ servers }) => servers)
    .filter(({ application }) =>
      application.type === 'http'
        ? application.virtualHosts.some((key) => routesByHost.get(key)?.some(hasBackend))
        : application.route !== undefined,
    )
    .flatMap(({ listeners }) => listeners);
}

function changedListeners(id: string, before: ClusterSnapshot, after: ClusterSnapshot): readonly string[] {
  const { kind, namespace, name } = parseObjectKey(id);
  const [old = [], changed = []] = [before, after].map(
    (cluster) =>
      (kind === 'Gateway' ? cluster.Gateway : cluster.ListenerSet).get(`${namespace}/${name}`)?.spec
        .listeners,
  );
  return old.filter((one) => !changed.some((other) => isDeepStrictEqual(one, other))).map((one) => one.name);
}

function targetsOf(id: string, cluster: ClusterSnapshot): readonly Affected[] {
  const { kind, namespace, name } = parseObjectKey(id);
  const maps: ObjectMaps = cluster;
  const known = POLICY_KINDS.find((one) => one === kind);
  const object: KubernetesObject | undefined = known && maps[known].get(`${namespace}/${name}`);
  const policy = object && readForeignPolicy(recordOf(object));
  if (!policy) return [];
  return [...foreignAttachments({ ...cluster, foreignPolicies: [policy] })]
    .filter(([owner]) => isListenerOwner(owner))
    .flatMap(([owner, attachments]) =>
      attachments.map(({ sectionName }) => ({
        owner,
        names: sectionName === undefined ? [] : [sectionName],
      })),
    );
}

function parentOf(listener: string, { ListenerSet }: ClusterSnapshot): string | undefined {
  const { kind, namespace, name } = parseObjectKey(listener);
  const parent = kind === 'ListenerSet' ? ListenerSet.get(`${namespace}/${name}`)?.spec.parentRef : undefined;
  return parent && `Gateway/${parent.namespace ?? namespace}/${parent.name}`;
}

function isListenerOwner(id: string): boolean {
  return /^(?:Gateway|ListenerSet)\//.test(id);
}
