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
import { ChangedMatches } from './changed-matches.js';

/** No change waits longer in a namespace that never settles, unless the settle time itself is longer. */
const MAX_WAIT_MS = 30_000;

/** kubectl applies Ingresses, cache policies and filters between the routes and their traffic policies. */
const COUNTED_KINDS = KINDS.map(({ kind }) => kind).filter((kind) =>
  /Route$|Policy$|Filter$|^Ingress$/.test(kind),
);

const ROUTE_KINDS = COUNTED_KINDS.filter((kind) => kind.endsWith('Route'));

/** Stands for the policies of other implementations among the kinds. */
const FOREIGN = 'foreignPolicies';
const NONE: readonly ForeignPolicy[] = [];

/** A change that has not settled. `dueMs` is the latest time at which it does. */
type Unsettled = { readonly dueMs: number } & (
  | { readonly type: 'new route'; readonly object: AnyRoute & KubernetesObject }
  | { readonly type: 'deleted policy'; readonly object: TricksterTrafficPolicy }
  | { readonly type: 'deleted foreign policy'; readonly object: ForeignPolicy }
);

interface UnsettledNamespace {
  settlesAtMs: number;
  /** By {@link idOf}, or by the description of another implementation's policy. */
  readonly changes: Map<string, Unsettled>;
}

export class SettlingChanges {
  readonly #settleMs: number;
  readonly #maxWaitMs: number;
  readonly #namespaces = new Map<string, UnsettledNamespace>();
  /** By namespace. */
  readonly #changedMatches = new Map<string, ChangedMatches>();
  #observed = EMPTY_CLUSTER;
  #result = EMPTY_CLUSTER;
  /** The kinds whose waiting changes are no longer those of the last result. */
  readonly #outdated = new Set<string>();
  #clockMs = 0;
  /** Follows the clock, but never goes back. */
  #nowMs = 0;

  constructor(settleMs: number) {
    this.#settleMs = settleMs;
    this.#maxWaitMs = Math.max(MAX_WAIT_MS, settleMs);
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
    this.#dropOldMatches();
    for (const kind of COUNTED_KINDS)
      for (const key of changedKeys<AnyObject>(before[kind], observed[kind]))
        this.#followObject(before[kind].get(key), observed[kind].get(key));
    this.#followForeign(before.foreignPolicies, observed.foreignPolicies);
    this.#release();
    this.#judgeWaitingRoutes();
    return (this.#result = this.#withUnsettled(before));
  }

  #followObject(old: AnyObject | undefined, next: AnyObject | undefined): void {
    if (old && isOfKind('TricksterTrafficPolicy', old))
      this.#matchesIn(namespaceOf(old)).notePolicy(old, this.#nowMs);
    if (old && next && old.metadata.uid === next.metadata.uid) {
      this.#edit(old, next);
      return;
    }
    if (old) this.#delete(old);
    if (next) this.#create(next);
  }

  #create(object: AnyObject): void {
    const { changes } = this.#unsettle(object);
    changes.delete(idOf(object));
    if (!isRoute(object)) return;
    changes.set(idOf(object), {
      type: 'new route',
      object: { ...object, isPending: true },
      dueMs: this.#latestMs,
    });
  }

  #edit(old: AnyObject, next: AnyObject): void {
    if (!isRoute(old) || !isRoute(next)) return;
    const changes = this.#namespaces.get(namespaceOf(next))?.changes;
    const waiting = changes?.get(idOf(next));
    if (waiting?.type === 'new route')
      changes?.set(idOf(next), { ...waiting, object: { ...next, isPending: true } });
    else this.#matchesIn(namespaceOf(old)).noteRoute(old, next, this.#result, this.#nowMs);
  }

  #delete(object: AnyObject): void {
    const { changes } = this.#unsettle(object);
    // A route that was still waiting has never been served.
    if (changes.delete(idOf(object))) return;
    if (isRoute(object))
      this.#matchesIn(namespaceOf(object)).noteRoute(object, undefined, this.#result, this.#nowMs);
    if (!isOfKind('TricksterTrafficPolicy', object) || !restrictsAccess(object)) return;
    const deleted = { ...object, isDeleted: true };
    changes.set(idOf(object), { type: 'deleted policy', object: deleted, dueMs: this.#latestMs });
  }

  #matchesIn(namespace: string): ChangedMatches {
    return this.#changedMatches.getOrInsertComputed(namespace, () => new ChangedMatches());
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
    };
    namespace.settlesAtMs = this.#nowMs + this.#settleMs;
    this.#namespaces.set(name, namespace);
    return namespace;
  }

  get #latestMs(): number {
    return this.#nowMs + this.#maxWaitMs;
  }

  #release(): void {
    for (const [name, { settlesAtMs, changes }] of this.#namespaces) {
      for (const [id, change] of changes) {
        if (Math.min(settlesAtMs, change.dueMs) > this.#nowMs) continue;
        changes.delete(id);
        this.#outdated.add(change.type === 'deleted foreign policy' ? FOREIGN : change.object.kind);
        // Other routes of the namespace still wait.
        if (change.type === 'new route' && settlesAtMs > this.#nowMs)
          this.#matchesIn(name).noteRoute(undefined, change.object, this.#result, this.#nowMs);
      }
      if (settlesAtMs <= this.#nowMs) this.#namespaces.delete(name);
    }
  }

  #dropOldMatches(): void {
    for (const [name, matches] of this.#changedMatches) {
      const isUnsettled = (this.#namespaces.get(name)?.settlesAtMs ?? 0) > this.#nowMs;
      // A successor can be created at the end of the longest wait, and then wait as long again.
      matches.dropUntil(this.#nowMs - (isUnsettled ? 2 * this.#maxWaitMs : this.#settleMs));
    }
  }

  #judgeWaitingRoutes(): void {
    // A deleted policy that still applies protects a route that is created again.
    const policies = lazy(() => {
      const kept = this.#changes().filter((one) => one.type === 'deleted policy');
      const entries = kept.map(({ object }) => [keyOf(object), object] as const);
      return updateMap(this.#observed.TricksterTrafficPolicy, entries);
    });
    const routes = lazy(() => {
      const all = ROUTE_KINDS.flatMap((kind): readonly AnyObject[] => [...this.#observed[kind].values()]);
      return Map.groupBy(all.filter(isRoute), namespaceOf);
    });
    for (const [name, matches] of this.#changedMatches) {
      const changes = this.#namespaces.get(name)?.changes ?? new Map<string, Unsettled>();
      const waiting = [...changes.values()].filter((one) => one.type === 'new route');
      if (matches.isEmpty) this.#changedMatches.delete(name);
      if (waiting.length === 0) continue;
      const { renamed, refusing } = matches.judge(
        {
          waiting: waiting.map(({ object }) => object),
          served: (routes().get(name) ?? []).filter((route) => !changes.has(idOf(route))),
        },
        policies(),
      );
      for (const change of waiting) {
        const { object } = change;
        const holdsMatches = refusing.has(object);
        if (renamed.has(object)) changes.delete(idOf(object));
        else if (holdsMatches === (object.holdsMatches ?? false)) continue;
        else changes.set(idOf(object), { ...change, object: { ...object, holdsMatches } });
        this.#outdated.add(object.kind);
      }
    }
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
