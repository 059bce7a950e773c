import { collect } from '../../../shared/util/collections/collections.js';
import { changedKeys, type ListDifference } from '../../../shared/util/collections/differences.js';
import { Links } from '../../../shared/util/collections/links.js';
import { updateMap } from '../../../shared/util/collections/versioned-map.js';
import { GATEWAY_NAMESPACE, isImplied } from '../../apis/ingress/implied-names.js';
import type { AttachedListener } from '../nodes/attachment.js';
import { isBroad } from '../host-grants/grant-table.js';
import { servesTeams } from '../host-grants/route-grants.js';
import {
  carriesStreams,
  isBlocking,
  isPartial,
  type ListenerNode,
  ownsByGrant,
} from '../nodes/listener-node.js';
import type { HostRefusal, ListenerHost, RouteNode } from '../nodes/route.js';
import { coveredBy, hostnameChain } from '../references/hostname.js';
import {
  HTTP_PORT,
  HTTPS_PORT,
  isTeamHttpListener,
  mayRespondToChallenges,
  redirectsToHttps,
  servesChallenges,
  trustedByHttps,
} from './challenge-routes.js';
import { HostClaims } from './host-claims.js';
import type { HostClaim } from './host-owner.js';
import type { ServedUses } from './host-ranks.js';
import { HostRecord, type HostRole, type HostUse, UNRECORDED } from './host-record.js';

/** Listener isolation of the Gateway API: of the listeners of one Gateway and port, only the most specific one serves a host. */
class Isolation {
  /** Listener keys by Gateway, port and hostname. */
  readonly #listeners = new Links();
  readonly #nodes = new Map<string, ListenerNode>();

  add(listener: ListenerNode): void {
    this.#listeners.add(portKeyOf(listener), listener.key);
    this.#nodes.set(listener.key, listener);
  }

  remove(listener: ListenerNode): void {
    this.#listeners.remove(portKeyOf(listener), listener.key);
    this.#nodes.delete(listener.key);
  }

  /**
   * The hostname of the listener under which a route serves `hostname`. Undefined if a more specific listener hides it. A TLS
   * connection goes to the route for its server name even below the wildcard of another listener.
   */
  scopeOf(
    { listener, crossNamespacePaths }: SharedListener,
    route: RouteNode,
    hostname: string,
  ): string | undefined {
    const chain = hostnameChain(hostname);
    const closer = chain
      .slice(0, chain.indexOf(listener.hostname))
      .flatMap((one) => [...this.#listeners.of(portKeyOf(listener, one))])
      .flatMap((key) => this.#nodes.get(key) ?? [])
      .filter((other) => crossNamespacePaths || !isOfOtherTeam(other, route, listener));
    const hides = (other: ListenerNode): boolean =>
      !carriesStreams(listener) || other.hostname === hostname || isAttached(route, other);
    return closer.some(hides) ? undefined : (closer[0] ?? listener).hostname;
  }

  /** The keys of the listeners on the same Gateway and port whose hostname covers that of this one. It may shadow them. */
  above(listener: ListenerNode): readonly string[] {
    return hostnameChain(listener.hostname).flatMap((one) => [
      ...this.#listeners.of(portKeyOf(listener, one)),
    ]);
  }
}

/**
 * Whether `other` belongs to a team that has nothing to do with a route at its listener. Such a listener competes for the
 * route's hostnames. Otherwise any team could take a hostname by listener isolation.
 */
export function isOfOtherTeam(other: ListenerNode, route: RouteNode, listener: ListenerNode): boolean {
  const { kind, namespace } = other.owner;
  return (
    (kind === 'ListenerSet' || other.gateway !== listener.gateway) &&
    namespace !== route.namespace &&
    namespace !== listener.owner.namespace &&
    !isAuxiliary(route, listener) &&
    !isAttached(route, other)
  );
}

function isAttached(route: RouteNode, { key }: ListenerNode): boolean {
  return attachmentsOf(route).some(({ listener }) => listener.key === key);
}

/** Redirects to HTTPS and ACME solvers often attach to every listener, but are not meant to serve HTTPS. */
function isAuxiliary(route: RouteNode, { tls }: ListenerNode): boolean {
  return tls !== undefined && (redirectsToHttps(route) || servesChallenges(route));
}

function portKeyOf(listener: ListenerNode, hostname = listener.hostname): string {
  return `${listener.gateway}:${listener.port}:${hostname}`;
}

/**
 * A listener that takes part in host ownership: one served on the shared address, or on an address that all
 * Ingresses of a class share.
 */
export interface SharedListener {
  readonly listener: ListenerNode;
  /** `''` is the shared address. */
  readonly address: string;
  /** A class parameter that lifts the restrictions between route namespaces. */
  readonly crossNamespacePaths: boolean;
}

export type SharedListeners = ReadonlyMap<string, SharedListener>;

/** A claim of a listener, or of a route at a listener. */
interface Claim extends HostClaim, Pick<HostUse, 'namespace' | 'role'> {
  readonly listener: string;
  /** Key of the route. */
  readonly route?: string;
}

/** Incrementally tracks the listeners and routes that are refused a hostname. */
export class HostOwnership {
  #listeners: SharedListeners = new Map();
  #record = HostRecord.EMPTY;
  readonly #isolation = new Isolation();
  readonly #ofListeners = new Map<string, Claim>();
  readonly #claims = new HostClaims<Claim>();
  readonly #ofRoutes = new Map<string, readonly Claim[]>();
  /** Why a listener has lost its hostname, by listener key. */
  readonly #lost = new Map<string, string>();
  /** The routes by the keys of their listeners, then by their own. */
  readonly #attached = new Map<string, Map<string, RouteNode>>();
  /** The listeners and routes whose entry in `#served` is outdated. */
  readonly #outdated = new Set<string>();
  #served: ServedUses = new Map();

  /** The claims that were granted. */
  get served(): ServedUses {
    return this.#served;
  }

  get lostListeners(): ReadonlyMap<string, string> {
    return this.#lost;
  }

  /** Applies the changes, and returns the keys of the routes whose result may have changed. */
  follow(
    listeners: SharedListeners,
    { removed, added }: ListDifference<RouteNode>,
    record: HostRecord,
  ): ReadonlySet<string> {
    const reranked = this.#updateRanks(record);
    for (const route of removed) this.#detach(route);
    const moved = this.#updateListeners(listeners);
    for (const route of added) this.#attach(route);
    for (const { key } of removed) this.#replaceClaims(key, []);
    for (const route of new Set([...added, ...moved]))
      this.#replaceClaims(
        route.key,
        claimsOf(route, listeners, this.#isolation).map((claim) => this.#ranked(claim)),
      );
    const changed = new Set([...reranked, ...moved.map(({ key }) => key)]);
    for (const claim of this.#claims.settle()) {
      if (claim.route === undefined) this.#recordListener(claim);
      else changed.add(claim.route);
      this.#outdated.add(claim.route ?? claim.listener);
    }
    this.#served = updateMap(
      this.#served,
      [...this.#outdated].map((key) => [key, this.#grantedTo(key)]),
    );
    this.#outdated.clear();
    return changed;
  }

  /** The hostnames that a route does not get. */
  refusalsOf(route: string): readonly HostRefusal[] {
    return (this.#ofRoutes.get(route) ?? []).flatMap((claim) => {
      const refusal = this.#claims.refusalOf(claim);
      return refusal ? [{ listener: claim.listener, hostname: claim.hostname, ...refusal }] : [];
    });
  }

  /** The hostnames that a more specific listener gets instead. The route makes no claim to them, so nothing may serve them. */
  hiddenOf(route: RouteNode): readonly ListenerHost[] {
    return collect(attachmentsOf(route), ({ listener, hostnames }) => {
      const member = this.#listeners.get(listener.key);
      // Grants decide about every route, wherever it is attached.
      if (!member || isBlocking(listener)) return [];
      return hostnames
        .filter((hostname) => this.#isolation.scopeOf(member, route, hostname) === undefined)
        .map((hostname) => ({ listener: listener.key, hostname }));
    });
  }

  #grantedTo(key: string): readonly Claim[] | undefined {
    const ofListener = this.#ofListeners.get(key);
    const claims = ofListener ? [ofListener] : this.#ofRoutes.get(key);
    const isGranted = (claim: Claim): boolean => !this.#claims.refusalOf(claim);
    return claims?.every(isGranted) ? claims : claims?.filter(isGranted);
  }

  #attach(route: RouteNode): void {
    for (const { listener } of attachmentsOf(route)) {
      const routes = this.#attached.get(listener.key) ?? new Map<string, RouteNode>();
      this.#attached.set(listener.key, routes.set(route.key, route));
    }
  }

  #detach(route: RouteNode): void {
    for (const { listener } of attachmentsOf(route)) {
      const routes = this.#attached.get(listener.key);
      if (routes?.delete(route.key) && routes.size === 0) this.#attached.delete(listener.key);
    }
  }

  /** Returns the keys of the routes whose claims have another rank now. */
  #updateRanks(record: HostRecord): readonly string[] {
    if (record === this.#record) return [];
    // A new use affects the rank of its own hostname, and what the wildcards above it inherit.
    const hostnames = record.appendedTo(this.#record)?.flatMap(({ hostname }) => hostnameChain(hostname));
    this.#record = record;
    const outdated = this.#claims
      .list(hostnames && new Set(hostnames))
      .filter(
        (claim) => claim.rank !== record.rankOf(claim) || claim.unreadOwner !== record.unreadOwnerOf(claim),
      );
    for (const claim of outdated.filter(({ route }) => route === undefined)) {
      this.#outdated.add(claim.listener);
      const ranked = this.#ranked(claim);
      this.#claims.remove(claim);
      this.#lost.delete(claim.listener);
      this.#ofListeners.set(claim.listener, ranked);
      this.#claims.add(ranked);
    }
    const routes = [...new Set(outdated.flatMap(({ route }) => route ?? []))];
    for (const route of routes)
      this.#replaceClaims(
        route,
        (this.#ofRoutes.get(route) ?? []).map((claim) => this.#ranked(claim)),
      );
    return routes;
  }

  #ranked(claim: Claim): Claim {
    return { ...claim, rank: this.#record.rankOf(claim), unreadOwner: this.#record.unreadOwnerOf(claim) };
  }

  /** Returns the routes whose claims may have changed. */
  #updateListeners(listeners: SharedListeners): readonly RouteNode[] {
    const before = this.#listeners;
    if (listeners === before) return [];
    this.#listeners = listeners;
    const keys = [...changedKeys(before, listeners)].filter(
      (key) => !isSameMember(before.get(key), listeners.get(key)),
    );
    const removedListeners = keys.flatMap((key) => before.get(key) ?? []);
    const addedListeners = keys.flatMap((key) => listeners.get(key) ?? []);
    for (const { listener } of removedListeners) {
      const claim = this.#ofListeners.get(listener.key);
      if (claim) this.#claims.remove(claim);
      this.#ofListeners.delete(listener.key);
      this.#lost.delete(listener.key);
      this.#isolation.remove(listener);
    }
    for (const member of addedListeners.filter(({ listener }) => !isPartial(listener))) {
      this.#isolation.add(member.listener);
      if (member.listener.hostname === '') continue;
      const claim = this.#ranked(claimOfListener(member));
      this.#ofListeners.set(member.listener.key, claim);
      this.#claims.add(claim);
    }
    const changed = [...removedListeners, ...addedListeners].map(({ listener }) => listener);
    for (const { key } of changed) this.#outdated.add(key);
    return this.#routesAround(changed);
  }

  /** The routes of some listeners, and those of broader listeners with a hostname that they may shadow. */
  #routesAround(listeners: readonly ListenerNode[]): readonly RouteNode[] {
    const routesOf = (keys: readonly string[]): readonly RouteNode[] =>
      collect(new Set(keys), (key) => [...(this.#attached.get(key)?.values() ?? [])]);
    const isCovered = coveredBy(listeners.map(({ hostname }) => hostname));
    const shadowed = routesOf(listeners.flatMap((listener) => this.#isolation.above(listener))).filter(
      (route) => attachmentsOf(route).some(({ hostnames }) => hostnames.some(isCovered)),
    );
    return [...routesOf(listeners.map(({ key }) => key)), ...shadowed];
  }

  #replaceClaims(route: string, claims: readonly Claim[]): void {
    this.#outdated.add(route);
    for (const claim of this.#ofRoutes.get(route) ?? []) this.#claims.remove(claim);
    for (const claim of claims) this.#claims.add(claim);
    if (claims.length > 0) this.#ofRoutes.set(route, claims);
    else this.#ofRoutes.delete(route);
  }

  #recordListener(claim: Claim): void {
    const refusal = this.#claims.refusalOf(claim);
    if (refusal) this.#lost.set(claim.listener, `Hostname ${claim.hostname} ${refusal.message}`);
    else this.#lost.delete(claim.listener);
  }
}

/** Grants decide between the namespaces that have them, so such a claim only keeps other classes from its own hostname. */
const GRANTED = { isGranted: true, yields: true, needsTrust: false } as const;

function claimsOf(route: RouteNode, listeners: SharedListeners, isolation: Isolation): readonly Claim[] {
  const wanted = attachmentsOf(route).flatMap(({ listener, hostnames, owned }) => {
    const member = listeners.get(listener.key);
    if (!member) return [];
    return (owned ?? hostnames).flatMap((hostname) => {
      const delegatedBelow = owned ? listener.hostname : isolation.scopeOf(member, route, hostname);
      return delegatedBelow === undefined
        ? []
        : { member, hostname, delegatedBelow, isGranted: owned !== undefined };
    });
  });
  return wanted.map(({ member, hostname, delegatedBelow, isGranted }, position) => {
    const claim = claimOfRoute(route, { hostname, delegatedBelow, position }, member);
    return isGranted ? { ...claim, ...GRANTED } : claim;
  });
}

function isSameMember(a: SharedListener | undefined, b: SharedListener | undefined): boolean {
  return (
    a?.listener === b?.listener &&
    a?.address === b?.address &&
    a?.crossNamespacePaths === b?.crossNamespacePaths
  );
}

export function attachmentsOf({ parents }: RouteNode): readonly AttachedListener[] {
  return collect(parents, ({ attached }) => attached);
}

const NO_NAMESPACES: readonly string[] = [];

/** The first character of a claim's id sorts claims of the same age: Ingresses, then listeners (`0`), then routes (`1`). */
const INGRESS_RANK = '-';

function gatewayNamespaceOf({ owner }: ListenerNode): string {
  return isImplied(owner) ? GATEWAY_NAMESPACE : owner.namespace;
}

export function roleOfListener({ owner }: ListenerNode): HostRole {
  return isImplied(owner) ? 'route' : 'listener';
}

function claimOfListener({ listener, address, crossNamespacePaths }: SharedListener): Claim {
  const { createdAt, namespace, name, kind } = listener.owner;
  const isOfIngresses = isImplied(listener.owner);
  return {
    namespace,
    role: roleOfListener(listener),
    port: listener.port,
    address,
    hostname: listener.hostname,
    gatewayNamespace: gatewayNamespaceOf(listener),
    // The certificates of Ingresses are in the namespace of those Ingresses.
    ...(isOfIngresses && { routeNamespace: namespace }),
    delegatedBelow: '',
    isGuest: listener.wildcardKind === 'pattern',
    yields: listener.wildcardKind !== undefined,
    mayShare: crossNamespacePaths,
    createdAt,
    id: `${isOfIngresses ? INGRESS_RANK : '0'}/${namespace}/${name}/${listener.name}`,
    position: kind === 'Gateway' ? 0 : 1,
    listener: listener.key,
    isAtTeamListener: isTeamHttpListener(listener) && !crossNamespacePaths,
    ...(ownsByGrant(listener) && GRANTED),
    ...(resistsGrants(listener) && { resistsGrants: true }),
  };
}

function resistsGrants(listener: ListenerNode): boolean {
  const { grant, protocol, hostname } = listener;
  return (
    isBlocking(listener) && grant?.hostname === 'delegated' && (protocol === 'http' || isBroad(hostname))
  );
}

function servesAsGuest(route: RouteNode, listener: ListenerNode): boolean {
  return (
    route.wildcardKind === 'pattern' ||
    (route.namespace === listener.owner.namespace && servesChallenges(route)) ||
    (isBlocking(listener) && servesTeams(route, listener))
  );
}

function claimOfRoute(
  route: RouteNode,
  { hostname, delegatedBelow, position }: Pick<Claim, 'hostname' | 'delegatedBelow' | 'position'>,
  { listener, address, crossNamespacePaths }: SharedListener,
): Claim {
  const isGuest = servesAsGuest(route, listener);
  return {
    namespace: route.namespace,
    role: 'route',
    port: listener.port,
    address,
    hostname,
    isGuest,
    isSolver: servesChallenges(route),
    yields: route.wildcardKind !== undefined,
    gatewayNamespace: gatewayNamespaceOf(listener),
    routeNamespace: route.namespace,
    delegatedBelow,
    mayShare: crossNamespacePaths || isGuest,
    trusts:
      listener.port === HTTPS_PORT
        ? trustedByHttps(route, listener, hostname)
        : (route.solverNamespaces ?? NO_NAMESPACES),
    needsTrust:
      listener.port === HTTP_PORT &&
      listener.protocol === 'http' &&
      !crossNamespacePaths &&
      mayRespondToChallenges(route),
    isAtTeamListener: isTeamHttpListener(listener) && !crossNamespacePaths,
    createdAt: route.createdAt,
    id: `${isImplied(route) ? INGRESS_RANK : '1'}/${route.id}/${route.kind}`,
    position,
    listener: listener.key,
    route: route.key,
    // A copy that only replaces fields is faster and smaller than one that adds them.
    rank: UNRECORDED,
    unreadOwner: undefined,
  };
}
