/**
 * A route and its policy are separate objects, which tools create and delete one after the other. A new route, and the
 * deletion of an access policy, therefore wait until no route or policy of their namespace has come or gone for a while.
 */
import { changedKeys } from '../../shared/util/collections/differences.js';
import { updateMap } from '../../shared/util/collections/versioned-map.js';
import { type ClusterSnapshot, EMPTY_CLUSTER } from '../apis/cluster-snapshot.js';
import { describeForeignPolicy, type ForeignPolicy } from '../apis/foreign-policy.js';
import { type Kind, KINDS } from '../apis/kinds.js';
import { keyOf, type KubernetesObject } from '../apis/meta.js';
import { type AnyObject, isOfKind } from '../apis/objects.js';
import { restrictsAccess } from '../graph/checks/trickster-traffic-policy.js';
import type { AnyRoute } from '../graph/nodes/kind-resolver.js';
import { isRoute as isRouteOrIngress, type Route } from '../translation/foreign-routes.js';
import { isSameRoute, sharesRequests } from './route-replacements.js';

/** No change waits longer in a namespace that never settles, unless the settle time itself is longer. */
const MAX_WAIT_MS = 30_000;

/** kubectl applies Ingresses, cache policies and filters between the routes and their traffic policies. */
const COUNTED_KINDS = KINDS.map(({ kind }) => kind).filter((kind) =>
  /Route$|Policy$|Filter$|^Ingress$/.test(kind),
);

/** Stands for the policies of other implementations among the kinds. */
const FOREIGN = 'foreignPolicies';
const NONE: readonly ForeignPolicy[] = [];

/** A change that has not settled. `dueMs` is the latest time at which it does. */
type Unsettled = { readonly dueMs: number } & (
  | { readonly type: 'new route'; readonly route: AnyRoute & KubernetesObject }
  | { readonly type: 'deleted route'; readonly route: Route; readonly isReplaced: boolean }
  | { readonly type: 'deleted policy'; readonly policy: KubernetesObject }
  | { readonly type: 'deleted foreign policy'; readonly policy: ForeignPolicy }
);

interface UnsettledNamespace {
  settlesAtMs: number;
  /** By {@link idOf}, or by the description of another implementation's policy. */
  readonly changes: Map<string, Unsettled>;
}

export class SettlingChanges {
  readonly #settleMs: number;
  readonly #namespaces = new Map<string, UnsettledNamespace>();
  #observed = EMPTY_CLUSTER;
  #result = EMPTY_CLUSTER;
  /** The kinds in which the result differs from the observed objects for another reason than before. */
  readonly #outdated = new Set<string>();
  #clockMs = 0;
  /** Follows the clock, but never goes back. */
  #nowMs = 0;

  constructor(settleMs: number) {
    this.#settleMs = settleMs;
  }

  /** The time from the last snapshot until a change settles. Undefined if none waits. */
  get nextInMs(): number | undefined {
    let nextMs = Infinity;
    for (const { settlesAtMs, changes } of this.#namespaces.values())
      for (const { dueMs } of changes.values()) nextMs = Math.min(nextMs, settlesAtMs, dueMs);
    return nextMs === Infinity ? undefined : nextMs - this.#nowMs;
  }

  /** Accepts a snapshot as it is, for the objects that exist when the process starts. */
  start(observed: ClusterSnapshot): ClusterSnapshot {
    this.#observed = observed;
    return (this.#result = observed);
  }

  /** Returns the snapshot with new routes marked as pending, and with the deleted objects that still apply. */
  follow(observed: ClusterSnapshot, clockMs: number): ClusterSnapshot {
    if (this.#settleMs === 0) return observed;
    this.#nowMs += Math.max(0, clockMs - this.#clockMs);
    this.#clockMs = clockMs;
    const before = this.#observed;
    this.#observed = observed;
    const changes = COUNTED_KINDS.flatMap((kind) =>
      Array.from(changedKeys<AnyObject>(before[kind], observed[kind]), (key) => ({
        old: before[kind].get(key),
        next: observed[kind].get(key),
      })),
    );
    const deleted = changes.flatMap(({ old, next }) => (old && !isSameObject(old, next) ? old : []));
    this.#followForeign(before.foreignPolicies, observed.foreignPolicies);
    const routes = deleted.filter((object) => this.#remove(object)).filter(isRouteOrIngress);
    for (const route of routes) this.#keepDeleted(route);
    for (const { old, next } of changes) if (next) this.#put(next, !isSameObject(next, old));
    this.#keepReplaced(routes);
    this.#release();
    return (this.#result = this.#withUnsettled(before));
  }

  /** Returns whether the object was in effect. */
  #remove(object: AnyObject): boolean {
    const { changes } = this.#unsettle(object);
    this.#outdated.add(object.kind);
    if (changes.delete(idOf(object))) return false;
    if (isOfKind('TricksterTrafficPolicy', object) && restrictsAccess(object))
      changes.set(idOf(object), { type: 'deleted policy', policy: object, dueMs: this.#latestMs });
    return true;
  }

  /** A route that returns unchanged does not wait, as long as its deleted policies still apply. */
  #keepDeleted(route: Route): void {
    const { changes } = this.#unsettle(route);
    // The oldest change comes first.
    const policy = changes.values().find(({ type }) => type.endsWith('policy'));
    const dueMs = policy?.dueMs ?? this.#latestMs;
    changes.set(idOf(route), { type: 'deleted route', route, isReplaced: false, dueMs });
  }

  #put(object: AnyObject, isNew: boolean): void {
    const changes = (isNew ? this.#unsettle(object) : this.#namespaces.get(namespaceOf(object)))?.changes;
    if (!changes) return;
    const id = idOf(object);
    const known = changes.get(id);
    if (isRoute(object) && mustWait(object, isNew, known)) {
      const dueMs = known?.type === 'new route' ? known.dueMs : this.#latestMs;
      changes.set(id, { type: 'new route', route: { ...object, isPending: true }, dueMs });
    } else changes.delete(id);
    this.#outdated.add(object.kind);
  }

  /** A route that is renamed, or an Ingress that is converted, serves until its successor does. Otherwise a broader route would get its requests. */
  #keepReplaced(deleted: readonly Route[]): void {
    for (const [namespace, routes] of Map.groupBy(deleted, namespaceOf)) {
      const changes = this.#namespaces.get(namespace)?.changes ?? new Map<string, Unsettled>();
      const pending = [...changes.values()].filter((one) => one.type === 'new route');
      for (const route of routes) {
        const known = changes.get(idOf(route));
        const successor = pending.find((one) => sharesRequests(route, one.route));
        if (known?.type !== 'deleted route' || !successor) continue;
        const dueMs = Math.min(known.dueMs, successor.dueMs);
        changes.set(idOf(route), { ...known, isReplaced: true, dueMs });
      }
    }
  }

  #followForeign(before: readonly ForeignPolicy[] = NONE, after: readonly ForeignPolicy[] = NONE): void {
    if (before === after) return;
    const were = new Map(before.map((policy) => [describeForeignPolicy(policy), policy]));
    const are = new Map(after.map((policy) => [describeForeignPolicy(policy), policy]));
    for (const [id, policy] of are) if (!were.has(id)) this.#unsettle(policy).changes.delete(id);
    for (const [id, policy] of were) {
      if (are.has(id)) continue;
      const { changes } = this.#unsettle(policy);
      if (policy.restriction)
        changes.set(id, { type: 'deleted foreign policy', policy, dueMs: this.#latestMs });
    }
    this.#outdated.add(FOREIGN);
  }

  #unsettle(object: KubernetesObject): UnsettledNamespace {
    const name = namespaceOf(object);
    const namespace = this.#namespaces.get(name) ?? { settlesAtMs: 0, changes: new Map() };
    namespace.settlesAtMs = this.#nowMs + this.#settleMs;
    this.#namespaces.set(name, namespace);
    return namespace;
  }

  get #latestMs(): number {
    return this.#nowMs + Math.max(MAX_WAIT_MS, this.#settleMs);
  }

  #release(): void {
    for (const [name, { settlesAtMs, changes }] of this.#namespaces) {
      for (const [id, change] of changes) {
        if (Math.min(settlesAtMs, change.dueMs) > this.#nowMs) continue;
        changes.delete(id);
        this.#outdated.add(change.type === 'deleted foreign policy' ? FOREIGN : objectOf(change).kind);
      }
      if (settlesAtMs <= this.#nowMs) this.#namespaces.delete(name);
    }
  }

  /** The objects of a kind keep their identity while nothing changes, because passes compare them by it. */
  #withUnsettled(before: ClusterSnapshot): ClusterSnapshot {
    const observed = this.#observed;
    const changes = [...this.#namespaces.values()].flatMap((one) => [...one.changes.values()]);
    const standIns = Map.groupBy(changes.flatMap(standInOf), ({ kind }) => kind);
    const objectsOf = (kind: Kind): ReadonlyMap<string, KubernetesObject> => {
      if (before[kind] === observed[kind] && !this.#outdated.has(kind)) return this.#result[kind];
      const entries = standIns.get(kind)?.map((one) => [keyOf(one), one] as const);
      return entries ? updateMap<KubernetesObject>(observed[kind], entries) : observed[kind];
    };
    const kept = changes.flatMap((one) => (one.type === 'deleted foreign policy' ? one.policy : []));
    const renewed =
      kept.length === 0 ? observed.foreignPolicies : [...(observed.foreignPolicies ?? []), ...kept];
    const foreignPolicies = this.#outdated.has(FOREIGN) ? renewed : this.#result.foreignPolicies;
    const result = {
      ...observed,
      ...Object.fromEntries(COUNTED_KINDS.map((kind) => [kind, objectsOf(kind)])),
      ...(foreignPolicies && { foreignPolicies }),
    };
    this.#outdated.clear();
    return result;
  }
}

function mustWait(route: AnyRoute, isNew: boolean, known: Unsettled | undefined): boolean {
  if (!isNew) return known?.type === 'new route';
  return known?.type !== 'deleted route' || !isSameRoute(known.route, route);
}

/** What the snapshot has under the key of the changed object. */
function standInOf(change: Unsettled): readonly KubernetesObject[] {
  if (change.type === 'deleted foreign policy') return [];
  return change.type === 'deleted route' && !change.isReplaced ? [] : [objectOf(change)];
}

function objectOf(change: Unsettled): KubernetesObject {
  return 'route' in change ? change.route : change.policy;
}

function isRoute(object: AnyObject): object is AnyRoute {
  return object.kind.endsWith('Route');
}

function isSameObject(object: KubernetesObject, other: KubernetesObject | undefined): boolean {
  return other !== undefined && object.metadata.uid === other.metadata.uid;
}

function namespaceOf({ metadata }: KubernetesObject): string {
  return metadata.namespace ?? '';
}

function idOf({ kind, metadata }: KubernetesObject): string {
  return `${kind}/${metadata.name}`;
}
