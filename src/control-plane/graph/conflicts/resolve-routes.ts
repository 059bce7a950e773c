import { listDifference, type ListDifference } from '../../../shared/util/collections/differences.js';
import type { List } from '../../../shared/util/collections/list.js';
import { shareStructure } from '../../../shared/util/collections/share-structure.js';
import { updateSorted } from '../../../shared/util/collections/update-sorted.js';
import { updateMap } from '../../../shared/util/collections/versioned-map.js';
import { sameItems } from '../memory/memo.js';
import type { GatewayNode } from '../nodes/gateway-node.js';
import { type HostRefusal, type ResolvedRoute, resolveRoute, type RouteNode } from '../nodes/route.js';
import { ChallengeAccess } from './challenge-access.js';
import { mayRespondToChallenges, redirectsToHttps, servesChallenges } from './challenge-routes.js';
import type { SharedListener, SharedListeners } from './host-ownership.js';
import type { ServedUses } from './host-ranks.js';
import { hostnameConflict, type Verdict } from './listener-conflicts.js';
import { MixedRoutes } from './mixed-routes.js';
import { OwnershipRounds } from './ownership-rounds.js';
import { type ListenerResolution, ownedAddressOf } from './resolve-listeners.js';

export interface RouteResolution {
  readonly routes: List<ResolvedRoute>;
  /** The verdicts from comparing listeners, and those from host ownership. */
  readonly verdicts: ReadonlyMap<string, Verdict>;
  /** Number of accepted routes by listener key. */
  readonly attachedRoutes: ReadonlyMap<string, number>;
  readonly served: ServedUses;
}

const NONE: readonly HostRefusal[] = [];

/** What is derived from the listeners alone. It is reused while they are unchanged. */
interface ListenerConflicts {
  readonly resolution: ListenerResolution;
  readonly shared: SharedListeners;
  /** Keys of listeners that serve a hostname to HTTPRoutes and GRPCRoutes together. */
  readonly mixing: ReadonlySet<string>;
}

/**
 * Resolves conflicts between routes: the owner of a hostname, and the route kind that serves it. Only routes
 * that overlap with a changed route are compared.
 */
export class RouteResolver {
  readonly #counts = new AttachedCounts();
  readonly #ownership = new OwnershipRounds();
  readonly #resolved = new Map<string, ResolvedRoute>();
  /** The keys of the routes that serve only ACME challenges. */
  readonly #solvers = new Set<string>();
  #mixed = new MixedRoutes();
  #listenerConflicts: ListenerConflicts | undefined;
  #routes: List<RouteNode> = [];
  #sorted: List<ResolvedRoute> = [];
  #verdicts: {
    readonly parts: readonly ReadonlyMap<string, unknown>[];
    readonly all: ReadonlyMap<string, Verdict>;
  } = { parts: [], all: new Map() };

  /** The routes are sorted by key. */
  resolve(routes: List<RouteNode>, resolution: ListenerResolution): RouteResolution {
    const difference = listDifference(this.#routes, routes);
    this.#routes = routes;
    const changes = new Map<string, RouteNode | undefined>();
    for (const { key } of difference.removed) changes.set(key, undefined);
    for (const route of difference.added) changes.set(route.key, route);
    for (const key of this.#compare(difference, resolution))
      if (!changes.has(key)) changes.set(key, this.#resolved.get(key)?.route);
    for (const [key, route] of changes) {
      if (route && servesChallenges(route)) this.#solvers.add(key);
      else this.#solvers.delete(key);
    }
    // Any route or listener can change who may respond to a challenge, and there are few solvers at a time.
    for (const key of this.#solvers) if (!changes.has(key)) changes.set(key, this.#resolved.get(key)?.route);
    const challenges = new ChallengeAccess({ routes, resolution, ownership: this.#ownership });

    this.#sorted = updateSorted(
      this.#sorted,
      this.#resolveChanged(changes, challenges),
      ({ route }) => route.key,
    );
    return {
      routes: this.#sorted,
      verdicts: this.#mergeVerdicts(resolution.verdicts),
      served: this.#ownership.served,
      attachedRoutes: this.#counts.of(this.#sorted),
    };
  }

  /**
   * Returns the keys of the routes whose refusals may have changed, apart from routes that changed
   * themselves.
   */
  #compare(difference: ListDifference<RouteNode>, resolution: ListenerResolution): Iterable<string> {
    const routes = this.#routes;
    const before = this.#listenerConflicts;
    const listenerConflicts =
      before?.resolution === resolution ? before : listenerConflictsOf(resolution, before);
    const isSame =
      before === listenerConflicts || sameItems([...(before?.mixing ?? [])], [...listenerConflicts.mixing]);
    this.#listenerConflicts = listenerConflicts;
    const claimChanges = withChangedClaims(difference);
    const decided = [
      ...this.#ownership.follow(listenerConflicts.shared, routes, claimChanges, resolution.record),
    ];
    if (!isSame) this.#mixed = new MixedRoutes();
    const mixed = this.#mixed.follow(
      routes,
      isSame ? claimChanges : { removed: [], added: [...routes] },
      decided.flatMap((key) => this.#resolved.get(key)?.route ?? []),
      {
        refused: (route, listener, hostname) =>
          this.#ownership
            .refusalsOf(route)
            .some((one) => one.listener === listener && one.hostname === hostname),
        mayMix: (listener) => listenerConflicts.mixing.has(listener),
        separatesNamespaces: (listener) =>
          listenerConflicts.shared.get(listener)?.crossNamespacePaths === false,
      },
    );
    return isSame ? [...decided, ...mixed] : routes.map(({ key }) => key);
  }

  #resolveChanged(
    changes: ReadonlyMap<string, RouteNode | undefined>,
    challenges: ChallengeAccess,
  ): Map<string, ResolvedRoute | undefined> {
    const renewed = new Map<string, ResolvedRoute | undefined>();
    for (const [key, route] of changes) {
      const before = this.#resolved.get(key);
      const after = route && this.#resolveOne(route, before, challenges);
      if (after === before) continue;
      renewed.set(key, after);
      if (after) this.#resolved.set(key, after);
      else this.#resolved.delete(key);
    }
    return renewed;
  }

  #resolveOne(
    route: RouteNode,
    before: ResolvedRoute | undefined,
    challenges: ChallengeAccess,
  ): ResolvedRoute {
    const ofOwners = this.#solvers.has(route.key)
      ? challenges.refusalsOf(route)
      : this.#ownership.refusalsOf(route);
    const refusals = [...ofOwners, ...this.#mixed.refusalsOf(route)];
    const own = refusals.length === 0 ? NONE : refusals;
    return shareStructure(before, resolveRoute(route, own, this.#ownership.hiddenOf(route)));
  }

  #mergeVerdicts(ofListeners: ReadonlyMap<string, Verdict>): ReadonlyMap<string, Verdict> {
    const { lostListeners } = this.#ownership;
    const [before, lostBefore] = this.#verdicts.parts;
    if (before === ofListeners && lostBefore === lostListeners) return this.#verdicts.all;
    const lost = [...lostListeners].map(([key, problem]) => [key, hostnameConflict(problem)] as const);
    const all = new Map([...ofListeners, ...lost]);
    this.#verdicts = { parts: [ofListeners, lostListeners], all };
    return all;
  }
}

/**
 * Leaves out the edited routes that still claim the same hostnames, because their conflicts cannot have changed. The rules of
 * a route affect its claims only through whether it can serve ACME challenges, or only redirects.
 */
function withChangedClaims({ removed, added }: ListDifference<RouteNode>): ListDifference<RouteNode> {
  const before = new Map(removed.map((route) => [route.key, route]));
  const same = new Set(
    added.flatMap((is) => {
      const was = before.get(is.key);
      const isSame =
        is.parents === was?.parents &&
        is.createdAt === was.createdAt &&
        is.wildcardKind === was.wildcardKind &&
        servesChallenges(is) === servesChallenges(was) &&
        mayRespondToChallenges(is) === mayRespondToChallenges(was) &&
        redirectsToHttps(is) === redirectsToHttps(was) &&
        is.solverNamespaces?.join() === was.solverNamespaces?.join();
      return isSame ? [is.key] : [];
    }),
  );
  return {
    removed: removed.filter(({ key }) => !same.has(key)),
    added: added.filter(({ key }) => !same.has(key)),
  };
}

function listenerConflictsOf(
  resolution: ListenerResolution,
  before: ListenerConflicts | undefined,
): ListenerConflicts {
  const mixing = mixingListeners(resolution);
  if (!before || !sameItems(commonInputsOf(before.resolution), commonInputsOf(resolution)))
    return { resolution, shared: updateMap(sharedListeners(resolution), []), mixing };
  const { removed, added } = listDifference(before.resolution.listenerSets, resolution.listenerSets);
  const shared = updateMap(before.shared, [
    ...removed.flatMap(({ listeners }) => listeners.map(({ key }) => [key, undefined] as const)),
    ...sharedListeners({ ...resolution, listenerSets: added }),
  ]);
  return { resolution, shared, mixing };
}

/** While these stay the same, so do the shared listeners of an unchanged ListenerSet. */
function commonInputsOf({ gateways, verdicts, withheld }: ListenerResolution): readonly unknown[] {
  return [...gateways, ...verdicts.keys(), ...withheld];
}

/** The listeners served on addresses where hostnames have owners. */
function sharedListeners({
  gateways,
  listenerSets,
  verdicts,
  joined,
  withheld,
}: ListenerResolution): ReadonlyMap<string, SharedListener> {
  const members = new Map<string, SharedListener>();
  const parents = new Map<string, GatewayNode>();
  const add = (node: { readonly listeners: GatewayNode['listeners'] }, parent: GatewayNode): void => {
    const address = ownedAddressOf(parent);
    if (address === undefined || withheld.has(parent.id)) return;
    for (const listener of node.listeners) {
      // A TCP or UDP port belongs to one listener and is served by its oldest route, so there is no hostname
      // to own.
      const hasHostnames = listener.protocol === 'http' || listener.protocol === 'tls';
      if (!hasHostnames || !listener.servable || verdicts.has(listener.key)) continue;
      const { crossNamespacePaths } = parent.parameters;
      members.set(listener.key, { listener, address, crossNamespacePaths });
    }
  };
  for (const gateway of gateways) {
    parents.set(gateway.id, gateway);
    add(gateway, gateway);
  }
  for (const set of listenerSets) {
    const parent = parents.get(set.gateway);
    if (parent && joined.has(set.id)) add(set, parent);
  }
  return members;
}

function mixingListeners({ gateways, listenerSets }: ListenerResolution): ReadonlySet<string> {
  const mixing = gateways.filter(({ parameters }) => parameters.allowMixedRoutes);
  const ids = new Set(mixing.map(({ id }) => id));
  const owners = [...mixing, ...listenerSets.filter(({ gateway }) => ids.has(gateway))];
  return new Set(owners.flatMap(({ listeners }) => listeners.map(({ key }) => key)));
}

/**
 * The number of accepted routes by listener key, updated incrementally. The map keeps its identity while no
 * number changes.
 */
class AttachedCounts {
  #routes: List<ResolvedRoute> = [];
  #counts: ReadonlyMap<string, number> = new Map();

  of(routes: List<ResolvedRoute>): ReadonlyMap<string, number> {
    const { removed, added } = listDifference(this.#routes, routes);
    const changes = new Map<string, number>();
    const count = (route: ResolvedRoute, amount: number): void => {
      for (const key of listenersOf(route)) changes.set(key, (changes.get(key) ?? 0) + amount);
    };
    for (const route of removed) count(route, -1);
    for (const route of added) count(route, 1);
    this.#routes = routes;
    const changed = [...changes].filter(([, amount]) => amount !== 0);
    if (changed.length === 0) return this.#counts;
    const counts = updateMap(
      this.#counts,
      changed.map(([key, amount]) => [key, (this.#counts.get(key) ?? 0) + amount || undefined]),
    );
    return (this.#counts = counts);
  }
}

/** A route counts once on each listener, however many of its parentRefs lead there. */
function listenersOf({ parents }: ResolvedRoute): ReadonlySet<string> {
  const attached = parents.flatMap((parent) => (parent.accepted ? parent.attached : []));
  return new Set(attached.map(({ listener }) => listener.key));
}
