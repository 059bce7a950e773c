/**
 * `diff` compares requests, so it cannot see a change to an object that no request reaches. Such a change is
 * inconclusive, unless the inputs show that the object belongs to another controller.
 */
import { isDeepStrictEqual } from 'node:util';

import type { ClusterSnapshot, ObjectMaps } from '../../control-plane/apis/cluster-snapshot.js';
import { ROUTE_KINDS } from '../../control-plane/apis/gap-scope.js';
import { lacksClass } from '../../control-plane/apis/ingress/ingress.js';
import { type Kind, KINDS } from '../../control-plane/apis/kinds.js';
import type { KubernetesObject } from '../../control-plane/apis/meta.js';
import { DEFAULT_NAMESPACE } from '../../control-plane/files/read-object.js';
import { isCanary } from '../../control-plane/ingress/canaries.js';
import { isBad } from '../../control-plane/planning/condition-state.js';
import { partsOf } from '../../control-plane/planning/planned-problems.js';
import type { PlannedStatus } from '../../control-plane/planning/status-plan.js';
import { routeId } from '../../operations/diagnostics/object-ids.js';
import { POLICY_KINDS } from '../../operations/diagnostics/policy-index.js';
import { describeObjectKey, isInNamespace, parseObjectKey } from '../../shared/formats/object-keys.js';
import { isRecord, recordOf, recordsOf } from '../../shared/util/is-record.js';
import type { Version } from '../diff/diff-translations.js';
import type { Inconclusive } from '../diff/finding.js';
import { isGenerated } from './missing-resources.js';
import { dependsOnUnknownLabels, unknownLabelsText } from './unknown-labels.js';

const ROUTING_KINDS = [...ROUTE_KINDS, 'Ingress'] as const;
const SERVED_KINDS = ['Gateway', 'ListenerSet', ...ROUTING_KINDS, ...POLICY_KINDS] as const;
/** A reference without a kind, such as `secretRef`, is to one of these. */
const IMPLIED_KINDS = ['Service', 'Secret', 'ConfigMap'];

const UNSERVED = 'is served neither before nor after the change';

/** @param knowsControllers whether the settings say which controllers' IngressClasses the gateway serves. */
export function unservedChanges(
  versions: readonly [before: Version, after: Version],
  knowsControllers: boolean,
): readonly Inconclusive[] {
  const sides = versions.map((version) => new Attachments(version, knowsControllers));
  const isChanged = (id: string): boolean => {
    const [before, after] = sides.map((side) => contentOf(side.objects.get(id)));
    return !isDeepStrictEqual(before, after);
  };
  const known = new Set(sides.flatMap((side) => [...side.objects.keys()]));
  const namesakes = Map.groupBy(known, withoutNamespace);
  // An object that states no namespace is read into `default`, so a reference to or from it may miss.
  const meantBy = (id: string): readonly string[] =>
    known.has(id)
      ? [id]
      : (namesakes.get(withoutNamespace(id)) ?? []).filter((other) =>
          [id, other].some((one) => isInNamespace(one, DEFAULT_NAMESPACE)),
        );
  const isCompared = (id: string): boolean => sides.some((side) => side.isServed(id) || side.isForeign(id));
  // A generated Gateway has none of the real one's address, certificates and policies.
  const movesToGenerated = (id: string): boolean => {
    const [before = [], after = []] = sides.map((side) => side.ownersOf(id));
    const added = before.length === 0 ? [] : after.filter((owner) => !before.includes(owner));
    return added.some(
      (owner) => owner.startsWith('Gateway/') && sides.some((side) => isGenerated(side.objects.get(owner))),
    );
  };
  const doubtOf = (id: string): string | undefined => {
    const ids = [id, ...sides.flatMap((side) => side.ownersOf(id))];
    const unknown = ids.find((one) => sides.some((side) => side.hasUnknownLabels(one)));
    if (unknown !== undefined) return unknownLabelsText(parseObjectKey(unknown).namespace);
    const unserved = ids.find((one) => !isCompared(one));
    if (unserved !== undefined) return `${unserved === id ? 'it' : describeObjectKey(unserved)} ${UNSERVED}`;
    return movesToGenerated(id) ? 'it attaches to another Gateway, which is not in the inputs' : undefined;
  };
  const ids = versions.flatMap(({ cluster }) => idsOf(cluster, SERVED_KINDS));
  return [...new Set(ids)].flatMap((id) => {
    const changed = [id, ...sides.flatMap((side) => side.referencesOf(id)).flatMap(meantBy)].find(isChanged);
    const doubt = changed === undefined ? undefined : doubtOf(id);
    if (changed === undefined || doubt === undefined) return [];
    const what = changed === id ? 'it' : `the change of ${describeObjectKey(changed)}`;
    return { subject: describeObjectKey(id), reason: `${doubt}, so ${what} was not compared` };
  });
}

/** What one side does with each object, by `Kind/namespace/name`. */
class Attachments {
  readonly objects: ReadonlyMap<string, KubernetesObject>;
  readonly #cluster: ClusterSnapshot;
  readonly #knowsControllers: boolean;
  readonly #statuses: ReadonlyMap<string, PlannedStatus['status']>;
  readonly #routes: ReadonlySet<string>;
  /** The routes and Ingresses that use each backend. */
  readonly #users: ReadonlyMap<string, readonly { readonly user: string }[]>;
  /** By namespace. */
  readonly #grants: ReadonlyMap<string, readonly string[]>;

  constructor({ cluster, statuses, configuration }: Version, knowsControllers: boolean) {
    const maps: ObjectMaps = cluster;
    this.#cluster = cluster;
    this.#knowsControllers = knowsControllers;
    this.objects = new Map(
      KINDS.flatMap(({ kind }) => [...maps[kind]].map(([key, one]) => [`${kind}/${key}`, one] as const)),
    );
    this.#grants = Map.groupBy(idsOf(cluster, ['ReferenceGrant']), (id) => parseObjectKey(id).namespace);
    this.#statuses = new Map(
      [...statuses].map(({ object: { kind, namespace, name }, status }) => [
        namespace === '' ? `${kind}/${name}` : `${kind}/${namespace}/${name}`,
        status,
      ]),
    );
    const streams = configuration.listeners
      .flatMap(({ servers }) => servers)
      .flatMap(({ application }) => (application.type === 'http' ? [] : (application.route ?? [])));
    const requests = [...configuration.virtualHosts].flatMap(({ routes }) => routes);
    this.#routes = new Set([...requests, ...streams].map(routeId));
    this.#users = Map.groupBy(
      idsOf(cluster, ROUTING_KINDS).flatMap((user) =>
        this.referencesOf(user).map((used) => ({ user, used })),
      ),
      ({ used }) => used,
    );
  }

  /** The parents of a route or ListenerSet, or the targets that a policy names. */
  ownersOf(id: string): readonly string[] {
    const { parentRef, parentRefs, targetRefs } = specOf(this.objects.get(id));
    const { namespace } = parseObjectKey(id);
    return recordsOf([parentRef, parentRefs, targetRefs].flat()).flatMap((ref) => idsNamedBy(ref, namespace));
  }

  /** The objects that an object may refer to, at any depth of its spec or in an annotation, and the grants for them. */
  referencesOf(id: string): readonly string[] {
    const object = this.objects.get(id);
    const { namespace } = parseObjectKey(id);
    const inAnnotations = Object.values(object?.metadata.annotations ?? {}).map((name) => ({ name }));
    const named = [...recordsIn(specOf(object)), ...inAnnotations].flatMap((ref) =>
      idsNamedBy(ref, namespace),
    );
    const granting = named
      .filter((one) => !one.startsWith('Gateway/'))
      .map((one) => parseObjectKey(one).namespace);
    return [
      ...named,
      ...granting.flatMap((other) => (other === namespace ? [] : (this.#grants.get(other) ?? []))),
    ];
  }

  isServed(id: string): boolean {
    const status = this.#statuses.get(id);
    if (!status) return this.#usersOf(id).some((user) => this.isServed(user));
    if ('listeners' in status) return status.listeners.some(({ sockets }) => sockets.length > 0);
    // A canary has no routes. Its backend is compared as part of the main Ingress.
    if (status.shape !== 'policy')
      return this.#routes.has(id) || isCanary(this.#cluster.Ingress.get(keyIn(id)));
    return partsOf(status).some(({ conditions }) =>
      conditions.some((one) => one.type === 'Accepted' && !isBad(one)),
    );
  }

  /** An object of this gateway has a status. So has its class. */
  isForeign(id: string): boolean {
    const { Gateway, GatewayClass, Ingress, IngressClass } = this.#cluster;
    const { kind } = parseObjectKey(id);
    if (kind === 'Gateway') {
      const name = Gateway.get(keyIn(id))?.spec.gatewayClassName ?? '';
      return GatewayClass.has(name) && !this.#statuses.has(`GatewayClass/${name}`);
    }
    const ingress = kind === 'Ingress' ? Ingress.get(keyIn(id)) : undefined;
    if (ingress)
      return this.#knowsControllers && !lacksClass(ingress, IngressClass) && !this.#statuses.has(id);
    const owners = isBackend(id) ? this.#usersOf(id) : this.ownersOf(id);
    return owners.length > 0 && owners.every((owner) => this.#isForeignOwner(owner, id));
  }

  hasUnknownLabels(id: string): boolean {
    return !this.isForeign(id) && dependsOnUnknownLabels(parseObjectKey(id), this.#cluster);
  }

  /** Only Gateways and ListenerSets are parents here. A route with another parent, such as a Service, is for a mesh. */
  #isForeignOwner(owner: string, id: string): boolean {
    if (isPolicy(id) || isBackend(id)) return !isPolicy(owner) && this.isForeign(owner);
    const { kind } = parseObjectKey(owner);
    if (kind === 'ListenerSet') return !id.startsWith('ListenerSet/') && this.isForeign(owner);
    return kind !== 'Gateway' || this.isForeign(owner);
  }

  #usersOf(id: string): readonly string[] {
    return isBackend(id) ? (this.#users.get(id) ?? []).map(({ user }) => user) : [];
  }
}

function isPolicy(id: string): boolean {
  return POLICY_KINDS.some((kind) => id.startsWith(`${kind}/`));
}

function isBackend(id: string): boolean {
  return /^(?:Service|XBackend)\//.test(id);
}

function withoutNamespace(id: string): string {
  const { kind, name } = parseObjectKey(id);
  return `${kind}/${name}`;
}

function keyIn(id: string): string {
  return id.slice(id.indexOf('/') + 1);
}

function idsOf(cluster: ClusterSnapshot, kinds: readonly Kind[]): readonly string[] {
  return kinds.flatMap((kind) => [...cluster[kind].keys()].map((key) => `${kind}/${key}`));
}

function idsNamedBy(ref: Readonly<Record<string, unknown>>, own: string): readonly string[] {
  const { kind, namespace = own, name } = ref;
  if (typeof name !== 'string' || typeof namespace !== 'string') return [];
  const key = name.includes('/') ? name : `${namespace}/${name}`;
  return (typeof kind === 'string' ? [kind] : IMPLIED_KINDS).map((one) => `${one}/${key}`);
}

function recordsIn(value: unknown): readonly Readonly<Record<string, unknown>>[] {
  if (Array.isArray(value)) return value.flatMap(recordsIn);
  return isRecord(value) ? [value, ...Object.values(value).flatMap(recordsIn)] : [];
}

function specOf(object: KubernetesObject | undefined): Readonly<Record<string, unknown>> {
  return recordOf(recordOf(object)['spec']);
}

/** What a manifest decides. The cluster adds the status and the rest of the metadata. */
export function contentOf(object: KubernetesObject | undefined): unknown {
  if (!object) return undefined;
  const { labels = {}, annotations = {} } = object.metadata;
  return { ...object, apiVersion: undefined, status: undefined, metadata: { labels, annotations } };
}
