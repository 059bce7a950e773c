/**
 * On port 80, a wildcard or a route without hostnames also covers the hosts that are served only over HTTPS. Another
 * team's route could respond to their ACME challenges and so obtain their certificates, and its listener would hide their
 * redirect. Such a host gets a virtual host of its own on port 80, with the routes that it has without that team.
 */

import { listDifference } from '../../shared/util/collections/differences.js';
import type { List } from '../../shared/util/collections/list.js';
import { perObject } from '../../shared/util/lazy.js';
import { SOLVER_NAMESPACES } from '../apis/ingress/implied-names.js';
import {
  HTTP_PORT,
  HTTPS_PORT,
  isTeamHttpListener,
  mayRespondToChallenges,
  servesChallenges,
  trustedByHttps,
} from '../graph/conflicts/challenge-routes.js';
import type { HostRecord, HostUse } from '../graph/conflicts/host-record.js';
import { compareAge } from '../graph/conflicts/precedence.js';
import type { Graph } from '../graph/graph.js';
import { sameItems } from '../graph/memory/memo.js';
import { isBlocking, type ListenerNode } from '../graph/nodes/listener-node.js';
import type { ResolvedRoute, RouteNode } from '../graph/nodes/route.js';
import { hostnameChain } from '../graph/references/hostname.js';
import { type PlannedEvent, warning } from '../planning/events.js';
import type { HostRouteList, RoutesByHostname } from './attached-routes.js';

/** By listener key. */
type Attached = ReadonlyMap<string, RoutesByHostname>;

/** A route that serves a hostname at a listener. */
interface Use {
  readonly listener: ListenerNode;
  readonly route: RouteNode;
  readonly hostname: string;
}

/** A host that another team must not get on port 80. */
interface ProtectedHost {
  readonly owner: Use;
  /** The routes that do not get the host. */
  readonly intruders: readonly Use[];
  /** The routes that serve it instead. */
  readonly kept: readonly Use[];
}

/** What port 80 has, by hostname. */
interface PlainPort {
  readonly listeners: ReadonlyMap<string, readonly ListenerNode[]>;
  readonly uses: ReadonlyMap<string, readonly Use[]>;
}

interface Protected {
  readonly attached: Attached;
  readonly events: readonly PlannedEvent[];
}

const NO_EVENTS: readonly PlannedEvent[] = [];

export class HttpsOnlyHosts {
  #routes: List<ResolvedRoute> = [];
  /** The routes that can take such requests. Without them and without wildcard listeners, a pass costs nothing. */
  readonly #broad = new Set<ResolvedRoute>();
  /** Most passes change only endpoints, and reuse this. */
  #last: { readonly inputs: readonly unknown[]; readonly result: Protected } | undefined;

  /** Returns the routes of the listeners with those hosts added, and an Event for each route that loses a host. */
  protect(graph: Graph, attached: Attached): Protected {
    const { removed, added } = listDifference(this.#routes, graph.routes);
    this.#routes = graph.routes;
    for (const route of removed) this.#broad.delete(route);
    for (const route of added) if (isBroad(route)) this.#broad.add(route);
    if (this.#broad.size === 0 && setsWithWildcard(graph.listenerSets).length === 0) {
      this.#last = undefined;
      return { attached, events: NO_EVENTS };
    }

    const listeners = isolatingListeners(graph);
    const inputs = [attached, graph.hosts.record, ...listeners];
    if (this.#last && sameItems(this.#last.inputs, inputs)) return this.#last.result;
    const hosts = findProtectedHosts(listeners, attached, graph.hosts.record);
    const result =
      hosts.length === 0
        ? { attached, events: NO_EVENTS }
        : { attached: withExclusiveHosts(attached, hosts), events: hosts.flatMap(lostHostEvents) };
    this.#last = { inputs, result };
    return result;
  }
}

function findProtectedHosts(
  listeners: readonly ListenerNode[],
  attached: Attached,
  record: HostRecord,
): readonly ProtectedHost[] {
  const http = listeners.filter(({ port, protocol }) => port === HTTP_PORT && protocol === 'http');
  const plain: PlainPort = {
    listeners: Map.groupBy(http, ({ hostname }) => hostname),
    uses: usesByHostname(http, attached),
  };
  const secure = usesByHostname(
    listeners.filter(({ port }) => port === HTTPS_PORT),
    attached,
  );
  return [...secure].flatMap(([hostname, uses]) => {
    if (plain.uses.get(hostname)?.some(isLasting) === true || hostname === '') return [];
    // The wildcards of ingress-nginx classes own nothing.
    const owners = uses
      .filter(isLasting)
      .filter(({ route }) => route.wildcardKind === undefined || !hostname.startsWith('*'));
    return protectHost(owners, plain, record) ?? [];
  });
}

/** Undefined if no other team is in the way. */
function protectHost(
  owners: readonly Use[],
  plain: PlainPort,
  record: HostRecord,
): ProtectedHost | undefined {
  const [owner] = owners;
  if (!owner) return undefined;
  const chain = hostnameChain(owner.hostname);
  const listeners = chain.flatMap((name) => plain.listeners.get(name) ?? []);
  const hiding = listeners.filter((one) => isTeamWildcard(one) && hides(one, owners, record));
  const isOfHidingTeam = ({ listener, route }: Use): boolean =>
    hiding.some((one) => one === listener || one.owner.namespace === route.namespace);
  const intruders: Use[] = [];
  let closest: readonly Use[] = [];
  for (const name of chain.slice(1)) {
    const covering = plain.uses.get(name) ?? [];
    intruders.push(...covering.filter((use) => intrudes(use, owners, record)));
    closest = covering.filter((use) => isLasting(use) && !intruders.includes(use) && !isOfHidingTeam(use));
    if (closest.length > 0) break;
  }
  // Listener isolation still applies among the other listeners.
  const kept = closest.filter(
    ({ listener: { gateway, hostname } }) =>
      listeners.find((one) => one.gateway === gateway && !hiding.includes(one))?.hostname === hostname,
  );
  const isAffected = intruders.length > 0 || (hiding.length > 0 && kept.length > 0);
  return isAffected ? { owner, intruders, kept } : undefined;
}

function usesByHostname(
  listeners: readonly ListenerNode[],
  attached: Attached,
): ReadonlyMap<string, readonly Use[]> {
  const uses = listeners.flatMap((listener) =>
    [...(attached.get(listener.key) ?? [])].flatMap(([hostname, routes]) =>
      routes.map((route) => ({ listener, route, hostname })),
    ),
  );
  return Map.groupBy(uses, ({ hostname }) => hostname);
}

/** Solvers come and go, and serve a host beside its other routes. */
function isLasting({ route }: Use): boolean {
  return !servesChallenges(route);
}

function withExclusiveHosts(attached: Attached, hosts: readonly ProtectedHost[]): Attached {
  const changed = new Map<string, Map<string, HostRouteList>>();
  for (const { owner, intruders, kept } of hosts)
    for (const { key } of new Set(
      [...intruders, ...kept].map(({ listener }) => listener).filter(hasNoGrants),
    )) {
      const lists = changed.getOrInsertComputed(key, () => new Map(attached.get(key)));
      const solvers = lists.get(owner.hostname) ?? [];
      const routes = kept.flatMap(({ listener, route }) => (listener.key === key ? route : []));
      lists.set(owner.hostname, Object.assign([...solvers, ...routes], { isExclusive: true }));
    }
  return new Map([...attached, ...changed]);
}

/** At the other listeners, `GrantedHosts` decides which routes get a host. */
function hasNoGrants(listener: ListenerNode): boolean {
  return !isBlocking(listener);
}

function isTeamWildcard(listener: ListenerNode): boolean {
  return isTeamHttpListener(listener) && listener.hostname.startsWith('*');
}

const setsWithWildcard = perObject((listenerSets: Graph['listenerSets']): Graph['listenerSets'] =>
  listenerSets.filter(({ listeners }) => listeners.some(({ node }) => isTeamWildcard(node))),
);

function isBroad({ route, parents }: ResolvedRoute): boolean {
  const isCatchAll = parents.some(({ attached }) =>
    attached.some(
      ({ listener, hostnames }) =>
        listener.port === HTTP_PORT &&
        !isBlocking(listener) &&
        hostnames.some((hostname) => hostname === '' || hostname.startsWith('*')),
    ),
  );
  return isCatchAll && mayRespondToChallenges(route);
}

/** The served listeners of the shared address, in classes that keep namespaces from sharing a host. */
function isolatingListeners({ gateways, listenerSets }: Graph): readonly ListenerNode[] {
  const isolating = new Set(
    gateways.flatMap(({ node }) =>
      node.parameters.addressing === 'shared' && !node.parameters.crossNamespacePaths ? [node.id] : [],
    ),
  );
  return [...gateways, ...listenerSets].flatMap(({ listeners }) =>
    listeners.flatMap(({ node, served }) => (served && isolating.has(node.gateway) ? [node] : [])),
  );
}

function intrudes(use: Use, owners: readonly Use[], record: HostRecord): boolean {
  const { route, hostname, listener } = use;
  // An older wildcard owns the hosts below it. A route without hostnames owns nothing.
  const isOwner =
    hostname !== '' && route.wildcardKind === undefined && precedes(claimOf(use), owners, record);
  return (
    !isOwner && !isBlocking(listener) && mayRespondToChallenges(route) && !trusts(owners, route.namespace)
  );
}

function hides(
  { key, owner, hostname, port }: ListenerNode,
  owners: readonly Use[],
  record: HostRecord,
): boolean {
  const claim: Claim = { ...owner, id: key, role: 'listener', hostname, port, address: '' };
  return !precedes(claim, owners, record) && !trusts(owners, owner.namespace);
}

type Claim = HostUse & Pick<RouteNode, 'createdAt' | 'id'>;

function claimOf({ route, hostname, listener: { port } }: Use): Claim {
  return { ...route, role: 'route', hostname, port, address: '' };
}

function precedes(claim: Claim, owners: readonly Use[], record: HostRecord): boolean {
  return owners
    .map(claimOf)
    .every((owner) => (record.rankOf(claim) - record.rankOf(owner) || compareAge(claim, owner)) < 0);
}

function trusts(owners: readonly Use[], namespace: string): boolean {
  return owners.some(({ route, listener, hostname }) =>
    trustedByHttps(route, listener, hostname).includes(namespace),
  );
}

function lostHostEvents({ owner, intruders }: ProtectedHost): readonly PlannedEvent[] {
  return intruders.map(({ route }) =>
    warning(
      route.ref,
      'HostnameConflict',
      `Hostname ${owner.hostname} belongs to routes in namespace ${owner.route.namespace}, which serve it over HTTPS, so this route does not get its HTTP requests. To serve them here, add the annotation ${SOLVER_NAMESPACES}: ${route.namespace} to those routes`,
      'SolverNotTrusted',
    ),
  );
}
