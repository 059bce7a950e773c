/**
 * A route and its policy are separate objects, which tools create and delete one after the other. A new route, and the
 * deletion of an access policy, therefore wait until no route or policy of their namespace has come or gone for a while.
 */
import { changedKeys } from '../../shared/util/collections/differences.js';
import { updateMap } from '../../shared/util/collections/versioned-map.js';
import { lazy } from '../../shared/util/lazy.js';
import { type ClusterSnapshot, EMPTY_CLUSTER } from '../apis/cluster-snapshot.js';
import { describeForeignPolicy, type ForeignPolicy } from '../apis/foreign-policy.js';
import { type Kind, KINDS } from '../apis/kinds.js';
import { keyOf, type KubernetesObject } from '../apis/meta.js';
import { type AnyObject, isOfKind } from '../apis/objects.js';
import type { TricksterTrafficPolicy } from '../apis/policy/traffic/trickster-traffic-policy.js';
import { restrictsAccess } from '../graph/checks/trickster-traffic-policy.js';
import type { AnyRoute } from '../graph/nodes/kind-resolver.js';
import { isSuccessor, LostMatches, type Predecessors, supersedes, targetsOf } from './successors.js';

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
  | {
      readonly type: 'new route';
      readonly object: AnyRoute & KubernetesObject;
      readonly predecessors: Predecessors;
    }
  | { readonly type: 'deleted policy'; readonly object: TricksterTrafficPolicy }
  | { readonly type: 'deleted foreign policy'; readonly object: ForeignPolicy }
);

interface UnsettledNamespace {
  settlesAtMs: number;
  /** By {@link idOf}, or by the description of another implementation's policy. */
  readonly changes: Map<string, Unsettled>;
  /** The key of the latest new access policy, by its targets. */
  readonly newPolicies: Map<string, string>;
}

export class SettlingChanges {
  readonly #settleMs: number;
  readonly #lost: LostMatches;
  readonly #namespaces = new Map<string, UnsettledNamespace>();
  #observed = EMPTY_CLUSTER;
  #result = EMPTY_CLUSTER;
  /** The kinds whose waiting changes are no longer those of the last result. */
  readonly #outdated = new Set<string>();
  #clockMs = 0;
  /** Follows the clock, but never goes back. */
  #nowMs = 0;

  constructor(settleMs: number) {
    this.#settleMs = settleMs;
    this.#lost = new LostMatches(settleMs);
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
    this.#lost.advanceTo(this.#nowMs);
    for (const kind of COUNTED_KINDS)
      for (const key of changedKeys<AnyObject>(before[kind], observed[kind]))
        this.#followObject(before[kind].get(key), observed[kind].get(key));
    this.#followForeign(before.foreignPolicies, observed.foreignPolicies);
    this.#release((change, { settlesAtMs }) => Math.min(settlesAtMs, change.dueMs) <= this.#nowMs);
    this.#releaseSuccessors();
    return (this.#result = this.#withUnsettled(before));
  }

  #followObject(old: AnyObject | undefined, next: AnyObject | undefined): void {
    if (old && next && old.metadata.uid === next.metadata.uid) {
      this.#edit(old, next);
      return;
    }
    if (old) this.#delete(old);
    if (next) this.#create(next);
  }

  #create(object: AnyObject): void {
    const { changes, newPolicies } = this.#unsettle(object);
    changes.delete(idOf(object));
    if (isOfKind('TricksterTrafficPolicy', object)) newPolicies.set(targetsOf(object), keyOf(object));
    if (!isRoute(object)) return;
    const pending = { ...object, isPending: true };
    changes.set(idOf(object), {
      type: 'new route',
      object: pending,
      predecessors: new Map(),
      dueMs: this.#latestMs,
    });
  }

  #edit(old: AnyObject, next: AnyObject): void {
    if (!isRoute(old) || !isRoute(next)) return;
    const changes = this.#namespaces.get(namespaceOf(next))?.changes;
    const waiting = changes?.get(idOf(next));
    if (waiting?.type === 'new route')
      changes?.set(idOf(next), { ...waiting, object: { ...next, isPending: true } });
    else this.#lost.noteChange(old, next, this.#result.TricksterTrafficPolicy);
  }

  #delete(object: AnyObject): void {
    const { changes, newPolicies } = this.#unsettle(object);
    // A route that was still waiting has never been served.
    if (changes.delete(idOf(object))) return;
    if (isRoute(object)) this.#lost.noteChange(object, undefined, this.#result.TricksterTrafficPolicy);
    if (!isOfKind('TricksterTrafficPolicy', object)) return;
    if (newPolicies.get(targetsOf(object)) === keyOf(object)) newPolicies.delete(targetsOf(object));
    if (!restrictsAccess(object)) return;
    const deleted = { ...object, isDeleted: true };
    changes.set(idOf(object), { type: 'deleted policy', object: deleted, dueMs: this.#latestMs });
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
        changes.set(id, { type: 'deleted foreign policy', object: policy, dueMs: this.#latestMs });
    }
    this.#outdated.add(FOREIGN);
  }

  #unsettle(object: KubernetesObject): UnsettledNamespace {
    const name = namespaceOf(object);
    const namespace = this.#namespaces.get(name) ?? {
      settlesAtMs: 0,
      changes: new Map(),
      newPolicies: new Map(),
    };
    namespace.settlesAtMs = this.#nowMs + this.#settleMs;
    this.#namespaces.set(name, namespace);
    return namespace;
  }

  get #latestMs(): number {
    return this.#nowMs + Math.max(MAX_WAIT_MS, this.#settleMs);
  }

  #release(isOver: (change: Unsettled, namespace: UnsettledNamespace) => boolean): void {
    for (const [name, namespace] of this.#namespaces) {
      for (const [id, change] of namespace.changes) {
        if (!isOver(change, namespace)) continue;
        namespace.changes.delete(id);
        this.#outdated.add(change.type === 'deleted foreign policy' ? FOREIGN : change.object.kind);
      }
      if (namespace.settlesAtMs <= this.#nowMs) this.#namespaces.delete(name);
    }
  }

  #releaseSuccessors(): void {
    const observed = this.#observed.TricksterTrafficPolicy;
    this.#release((change, { newPolicies }) => {
      if (change.type !== 'deleted policy') return false;
      const next = observed.get(newPolicies.get(targetsOf(change.object)) ?? '');
      return next !== undefined && supersedes(next, change.object);
    });
    for (const { changes } of this.#namespaces.values())
      for (const [id, change] of changes) {
        if (change.type !== 'new route') continue;
        const predecessors = this.#lost.predecessorsOf(change.object, change.predecessors);
        if (predecessors !== change.predecessors) changes.set(id, { ...change, predecessors });
      }
    // A deleted policy that still applies protects a route that is created again.
    const policies = lazy(() =>
      updateMap(
        observed,
        this.#changes().flatMap((one) =>
          one.type === 'deleted policy' ? [[keyOf(one.object), one.object] as const] : [],
        ),
      ),
    );
    this.#release(
      (change) =>
        change.type === 'new route' &&
        change.predecessors.size > 0 &&
        isSuccessor(change.object, change.predecessors, policies()),
    );
  }

  #changes(): readonly Unsettled[] {
    return [...this.#namespaces.values()].flatMap(({ changes }) => [...changes.values()]);
  }

  /** The objects of a kind keep their identity while nothing changes, because passes compare them by it. */
  #withUnsettled(before: ClusterSnapshot): ClusterSnapshot {
    const observed = this.#observed;
    const changes = this.#changes();
    const standIns = Map.groupBy(
      changes.flatMap((one): readonly KubernetesObject[] =>
        one.type === 'deleted foreign policy' ? [] : [one.object],
      ),
      ({ kind }) => kind,
    );
    const objectsOf = (kind: Kind): ReadonlyMap<string, KubernetesObject> => {
      if (before[kind] === observed[kind] && !this.#outdated.has(kind)) return this.#result[kind];
      const entries = standIns.get(kind)?.map((one) => [keyOf(one), one] as const);
      return entries ? updateMap<KubernetesObject>(observed[kind], entries) : observed[kind];
    };
    const kept = changes.flatMap((one) => (one.type === 'deleted foreign policy' ? one.object : []));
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

function isRoute(object: AnyObject): object is AnyRoute {
  return object.kind.endsWith('Route');
}

function namespaceOf({ metadata }: KubernetesObject): string {
  return metadata.namespace ?? '';
}

function idOf({ kind, metadata }: KubernetesObject): string {
  return `${kind}/${metadata.name}`;
}
