/**
 * Decides whether an ACME HTTP-01 solver may serve a host that another namespace owns. Whoever responds to a challenge
 * gets a certificate for the host, so only namespaces that the owner already trusts with the host may.
 */

import { parseNamespacedName } from '../../../shared/formats/object-keys.js';
import type { List } from '../../../shared/util/collections/list.js';
import { SOLVER_NAMESPACES } from '../../apis/ingress/implied-names.js';
import { servesTeams } from '../host-grants/route-grants.js';
import { isBlocking, type ListenerNode } from '../nodes/listener-node.js';
import { type HostRefusal, type RouteNode, withoutHosts } from '../nodes/route.js';
import { hostnameChain } from '../references/hostname.js';
import {
  certificateNamespaces,
  HTTP_PORT,
  HTTPS_PORT,
  redirectsToHttps,
  servesChallenges,
} from './challenge-routes.js';
import type { OwnershipRounds } from './ownership-rounds.js';
import type { ListenerResolution } from './resolve-listeners.js';

interface ChallengeInput {
  readonly routes: List<RouteNode>;
  readonly resolution: ListenerResolution;
  readonly ownership: Pick<OwnershipRounds, 'refusalsOf' | 'hiddenOf' | 'lostListeners'>;
}

/** A listener that serves a hostname. `route` is set if the hostname comes from a route, and not from the listener itself. */
interface Holder {
  readonly listener: ListenerNode;
  readonly route?: RouteNode;
}

interface Refusal extends HostRefusal {
  /** The namespaces that own the hostname by a grant, if the solver lacks one. */
  readonly owners?: readonly string[];
}

interface Index {
  /** By address and hostname. */
  readonly holders: ReadonlyMap<string, readonly Holder[]>;
  /** By listener key; `''` is the shared address. Listeners that lost a conflict are absent. */
  readonly addresses: ReadonlyMap<string, string>;
}

/** Created anew for each pass. Its index of all routes is built only if a solver has been refused a hostname. */
export class ChallengeAccess {
  readonly #input: ChallengeInput;
  #index: Index | undefined;

  constructor(input: ChallengeInput) {
    this.#input = input;
  }

  /** The hostnames that a solver route does not get: those that any route would be refused, unless their owner trusts it. */
  refusalsOf(solver: RouteNode): readonly HostRefusal[] {
    const attached = solver.parents.flatMap((parent) => parent.attached);
    const ungranted = attached.flatMap(({ listener, untrusted = [] }) =>
      untrusted.map(({ hostname, owners }): Refusal => ({
        listener: listener.key,
        hostname,
        reason: 'NotGranted',
        message: `is not granted to namespace ${solver.namespace}`,
        owners,
      })),
    );
    const refusals: readonly Refusal[] = [...this.#input.ownership.refusalsOf(solver), ...ungranted];
    if (refusals.length === 0) return refusals;
    const listenerOf = (key: string): ListenerNode | undefined =>
      attached.find(({ listener }) => listener.key === key)?.listener;
    const standing = refusals.filter(
      (refusal) =>
        refusal.isFinal === true || !this.#isTrusted(solver.namespace, listenerOf(refusal.listener), refusal),
    );
    const overHttp = standing.filter(({ listener }) => listenerOf(listener)?.protocol === 'http');
    const fix = `. To respond to its ACME challenges, move the Certificate to the namespace of the host, or add the annotation ${SOLVER_NAMESPACES}: ${solver.namespace} to the Ingress or route that serves the host`;
    // HTTPS alone cannot complete a challenge, so the solver is not accepted there either.
    const explained = overHttp.flatMap(({ hostname, reason, message }) =>
      attached
        .filter(
          ({ listener, hostnames }) =>
            hostnames.includes(hostname) &&
            (listener.tls !== undefined || overHttp.some((one) => one.listener === listener.key)),
        )
        .map(({ listener }): HostRefusal => ({
          listener: listener.key,
          hostname,
          reason: reason === 'NotGranted' ? reason : 'HostnameConflict',
          message: message + fix,
          problem: 'SolverNotTrusted',
        })),
    );
    return [
      ...explained,
      ...standing.filter(({ hostname }) => overHttp.every((one) => one.hostname !== hostname)),
    ];
  }

  /** Whether the owners of the hostname let this namespace respond to its challenges. */
  #isTrusted(namespace: string, listener: ListenerNode | undefined, { hostname, owners }: Refusal): boolean {
    const { holders, addresses } = (this.#index ??= indexHolders(this.#input));
    const address = listener && addresses.get(listener.key);
    if (!listener || address === undefined || hostname === '' || hostname.startsWith('*')) return false;
    const levels = hostnameChain(hostname).map((name) =>
      (holders.get(`${address} ${name}`) ?? []).filter((holder) => speaksFor(holder, owners)),
    );
    return trustedNamespaces(levels, hostname, listener).has(namespace);
  }
}

/**
 * The namespaces that could get a certificate for the hostname anyway: those that serve it over HTTP, that of their Gateway,
 * those that serve it over HTTPS behind a redirect, and those that hold the certificates of their HTTPS listeners.
 *
 * @param levels the holders of the hostname and of each wildcard above it, most specific first
 */
function trustedNamespaces(
  levels: readonly (readonly Holder[])[],
  hostname: string,
  ofSolver: ListenerNode,
): ReadonlySet<string> {
  const port = ofSolver.protocol === 'http' ? ofSolver.port : HTTP_PORT;
  // A listener or route without a hostname can be created by anyone, so it owns nothing.
  const named = levels.slice(0, -1);
  const mostSpecific = (test: (holder: Holder) => boolean): readonly Holder[] =>
    named.map((level) => level.filter(test)).find((level) => level.length > 0) ?? [];
  const isHttp = ({ listener }: Holder): boolean => listener.protocol === 'http' && listener.port === port;
  const isHttps = ({ listener }: Holder): boolean =>
    listener.protocol === 'tls' && (port !== HTTP_PORT || listener.port === HTTPS_PORT);

  const http = mostSpecific(isHttp);
  const trusted = new Set(http.flatMap(namespacesOf));

  // Behind a redirect, whoever serves HTTPS could respond to the challenge there anyway.
  if (http.every(({ route }) => !route || redirectsToHttps(route))) {
    const served = mostSpecific((holder) => isHttps(holder) && holder.listener.servable);
    // Before its first certificate, a listener is not served.
    const https = served.length > 0 ? served : mostSpecific(isHttps);
    if (new Set(https.map(({ listener }) => listener.port)).size === 1)
      for (const namespace of https.flatMap(namespacesOf)) trusted.add(namespace);
  }

  const certificates = levels
    .flat()
    .filter(isHttps)
    .flatMap(({ listener }) =>
      trusted.has(listener.owner.namespace) ? certificateNamespaces(listener, hostname) : [],
    );
  // At the Gateway's own listener, its solver would not get the requests for a ListenerSet's host.
  if (http.some(({ listener }) => listener.key === ofSolver.key))
    trusted.add(parseNamespacedName(ofSolver.gateway).namespace);
  return new Set([...trusted, ...certificates]);
}

/** A namespace that has only a path, or a broader wildcard, does not decide who gets certificates for a host. */
function speaksFor({ listener, route }: Holder, owners: readonly string[] | undefined): boolean {
  if (!owners || !isBlocking(listener)) return true;
  if (route) return owners.includes(route.namespace) || servesTeams(route, listener);
  return listener.grant?.hostname === 'delegated' || owners.includes(listener.owner.namespace);
}

function namespacesOf({ listener, route }: Holder): readonly string[] {
  return [listener.owner.namespace, ...(route ? [route.namespace, ...(route.solverNamespaces ?? [])] : [])];
}

function indexHolders({ routes, resolution, ownership }: ChallengeInput): Index {
  const { gateways, listenerSets, verdicts, joined, withheld } = resolution;
  const addressOfGateway = new Map(
    gateways.flatMap(({ id, refused, parameters }) =>
      refused || withheld.has(id) ? [] : [[id, parameters.addressing === 'shared' ? '' : id] as const],
    ),
  );
  const listeners = [...gateways, ...listenerSets.filter(({ id }) => joined.has(id))]
    .flatMap((owner) => owner.listeners)
    .filter(
      ({ key, gateway, notAccepted }) =>
        addressOfGateway.has(gateway) &&
        !notAccepted &&
        !verdicts.has(key) &&
        !ownership.lostListeners.has(key),
    );
  const addresses = new Map(listeners.map(({ key, gateway }) => [key, addressOfGateway.get(gateway) ?? '']));
  const ofRoutes = routes.flatMap((route) => {
    if (servesChallenges(route) || route.wildcardKind === 'pattern') return [];
    const unserved = [...ownership.refusalsOf(route), ...ownership.hiddenOf(route)];
    // Conflicts are resolved only on served listeners, so a route on another one is not known to own its hostnames.
    const attached = route.parents
      .flatMap((parent) => parent.attached)
      .filter(({ listener }) => listener.servable && addresses.has(listener.key));
    return withoutHosts(unserved, attached).flatMap(({ listener, hostnames }) =>
      hostnames.map((hostname) => ({ listener, route, hostname })),
    );
  });
  const ofListeners = listeners
    .filter(({ wildcardKind }) => wildcardKind !== 'pattern')
    .map((listener) => ({ listener, hostname: listener.hostname }));
  const holders = Map.groupBy(
    [...ofListeners, ...ofRoutes],
    ({ listener, hostname }) => `${addresses.get(listener.key) ?? ''} ${hostname}`,
  );
  return { holders, addresses };
}
