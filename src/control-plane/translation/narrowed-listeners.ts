/**
 * The most specific listener gets a hostname. Between the listeners of several teams, that needs two exceptions. Both
 * are expressed by a copy of a listener that has a narrower hostname:
 * - A listener whose namespace is granted only some names within its hostname gets only those.
 * - A team's wildcard listener, or one that is closed, does not take a hostname that another team serves at a broader one.
 */
import { isOfOtherTeam } from '../graph/conflicts/host-ownership.js';
import { ownedAddressOf } from '../graph/conflicts/resolve-listeners.js';
import type { Graph } from '../graph/graph.js';
import { isBroad, lookupIn, ownersOf as grantedOwnersOf } from '../graph/host-grants/grant-table.js';
import { Memo } from '../graph/memory/memo.js';
import {
  isBlocking,
  isPartial,
  type ListenerGrant,
  type ListenerNode,
  ownsByGrant,
} from '../graph/nodes/listener-node.js';
import { coversHostname, hostnameChain } from '../graph/references/hostname.js';
import { type PlannedEvent, warning } from '../planning/events.js';
import { hasSeveralGateways, type RoutesOfListener } from './http-servers.js';
import { mayUseHandshake } from './tls.js';

const OWNED: ListenerGrant = { mode: 'block', hostname: 'owned' };

type Members = readonly RoutesOfListener[];

export interface Ownership {
  /** Whether each hostname on a Gateway's address belongs to one namespace, also without grants. */
  readonly hasOwners: (gateway: string) => boolean;
  /** The namespaces that own a hostname by a grant. */
  readonly ownersOf: (hostname: string) => readonly string[];
}

export function ownershipOf({ gateways, hostGrants }: Graph): Ownership {
  const withOwners = new Set(
    gateways.flatMap(({ node }) =>
      ownedAddressOf(node) === undefined || node.parameters.crossNamespacePaths ? [] : node.id,
    ),
  );
  return {
    hasOwners: (gateway) => withOwners.has(gateway),
    ownersOf: (hostname) => (hostGrants ? grantedOwnersOf(hostname, lookupIn(hostGrants)) : []),
  };
}

export class NarrowedListeners {
  readonly #listeners = new Memo<ListenerNode>((_, listener) => listener);
  readonly #members = new Memo<RoutesOfListener>((_, member) => member);

  /** Returns the listeners of a socket with those copies, and without the listeners that copies replace. */
  of(members: Members, { hasOwners, ownersOf }: Ownership): Members {
    const [first] = members;
    // On an address without owners, the Gateway's owner has chosen the teams, and listener isolation applies to all.
    if (!first || !(hasOwners(first.listener.gateway) || isBlocking(first.listener))) return members;
    return this.#addShadowed(this.#replacePartial(members, ownersOf), ownersOf);
  }

  endGeneration(): void {
    this.#listeners.endGeneration();
    this.#members.endGeneration();
  }

  #replacePartial(members: Members, ownersOf: Ownership['ownersOf']): Members {
    if (!members.some(({ listener }) => isPartial(listener))) return members;
    const byHostname = Map.groupBy(members, ({ listener }) => listener.hostname);
    return members.flatMap((member) =>
      isPartial(member.listener)
        ? holdersOf(member, byHostname, ownersOf).flatMap(({ hostname, holder }) =>
            holder === member ? this.#narrow(member, hostname) : [],
          )
        : member,
    );
  }

  #addShadowed(members: Members, ownersOf: Ownership['ownersOf']): Members {
    const isShared = hasSeveralGateways(members);
    const rivals = members.filter(
      ({ listener }) =>
        mayYield(listener) && (isShared || listener.owner.kind === 'ListenerSet' || ownsByGrant(listener)),
    );
    if (rivals.length === 0) return members;
    const broader = new Set(rivals.flatMap(({ listener }) => hostnameChain(listener.hostname).slice(1)));
    const byHostname = Map.groupBy(members, ({ listener }) => listener.hostname);
    const shadowed = members
      .filter(({ listener }) => broader.has(listener.hostname))
      .flatMap((member) => holdersOf(member, byHostname, ownersOf).filter(({ isShadowed }) => isShadowed));
    const copies = [...new Set(shadowed.map(({ hostname, holder }) => this.#narrow(holder, hostname)))];
    if (copies.length === 0) return members;
    const copied = new Set(copies.map(({ listener }) => listener.hostname));
    return [
      ...members.filter(({ listener }) => !listener.isClosed || !copied.has(listener.hostname)),
      ...copies,
    ];
  }

  #narrow({ listener, features, routes }: RoutesOfListener, hostname: string): RoutesOfListener {
    const key = `${listener.key} ${listener.hostname} ${hostname}`;
    const names = isBroad(hostname)
      ? [...routes.keys()].filter((name) => coversHostname(hostname, name))
      : [hostname];
    const within = names.flatMap((name) =>
      routes.has(name) ? [[name, routes.get(name) ?? []] as const] : [],
    );
    const copy = this.#listeners.get(key, [listener], () => ({
      ...listener,
      hostname,
      ...(isPartial(listener) && { grant: OWNED }),
    }));
    return this.#members.get(key, [copy, features, ...within.flat()], () => ({
      listener: copy,
      features,
      routes: new Map(within),
    }));
  }
}

/** Ownership has already decided about a served listener for a single host, so that one never yields. */
function mayYield({ hostname, isClosed }: ListenerNode): boolean {
  return hostname.startsWith('*.') || isClosed === true;
}

interface HeldHostname {
  readonly hostname: string;
  /** The most specific listener that is entitled to the hostname. */
  readonly holder: RoutesOfListener;
  /** Another listener is more specific. */
  readonly isShadowed: boolean;
}

/** Finds the listener that should get each hostname of a listener's routes. */
function holdersOf(
  member: RoutesOfListener,
  byHostname: ReadonlyMap<string, Members>,
  ownersOf: Ownership['ownersOf'],
): readonly HeldHostname[] {
  const { listener, routes } = member;
  return [...routes].flatMap(([hostname, list]) => {
    const chain = hostnameChain(hostname);
    const closer = chain
      .slice(0, chain.indexOf(listener.hostname))
      .flatMap((name) => byHostname.get(name) ?? [])
      // Without a handshake, the listeners of different Gateways respond side by side.
      .filter((other) => other.listener.gateway === listener.gateway || listener.protocol === 'tls');
    const isForeign = (other: ListenerNode): boolean =>
      !mayUseHandshake(listener, other) ||
      (ownsByGrant(other)
        ? !ownersOf(hostname).includes(other.owner.namespace)
        : list.some((route) => isOfOtherTeam(other, route, listener)));
    const yields = (other: RoutesOfListener): boolean =>
      !hasRoutesFor(other, hostname) &&
      (isPartial(other.listener) || (mayYield(other.listener) && isForeign(other.listener)));
    const holder = closer.find((other) => !yields(other)) ?? member;
    const isShadowed = holder.listener.hostname !== (closer[0] ?? member).listener.hostname;
    return list.length > 0 ? { hostname, holder, isShadowed } : [];
  });
}

/** Without grants, a wildcard route has no right to a hostname that another namespace has won. */
function hasRoutesFor({ listener, routes }: RoutesOfListener, hostname: string): boolean {
  const names = isBlocking(listener) ? hostnameChain(hostname) : [hostname];
  const [closest] = names.flatMap((name) => (routes.has(name) ? [routes.get(name)] : []));
  return closest !== undefined && closest.length > 0;
}

/** Reports the granted routes that get nothing of a host, because they are attached to another listener than its owner. */
export function shadowedRouteEvents(members: Members): readonly PlannedEvent[] {
  const broad = members.filter(({ listener }) => isBlocking(listener) && isBroad(listener.hostname));
  if (broad.length === 0 || members.length === 1) return [];
  const byHostname = Map.groupBy(members, ({ listener }) => listener.hostname);
  return broad.flatMap(({ listener, routes }) =>
    [...routes].flatMap(([hostname, list]) => {
      const chain = hostnameChain(hostname);
      const [closest = []] = chain
        .slice(0, chain.indexOf(listener.hostname))
        .flatMap((name) => (byHostname.has(name) ? [byHostname.get(name)] : []));
      const [holder] = closest;
      if (!holder || list.isInherited === true || closest.some((one) => one.listener.key === listener.key))
        return [];
      if (holder.listener.gateway !== listener.gateway && mayUseHandshake(listener, holder.listener))
        return [];
      const message = `A more specific listener serves ${hostname} on port ${listener.port}, so this route gets none of those requests. Attach the route to that listener`;
      return list
        .filter((route) => isOfOtherTeam(holder.listener, route, listener))
        .map(({ ref }) => warning(ref, 'HostnameConflict', message));
    }),
  );
}
