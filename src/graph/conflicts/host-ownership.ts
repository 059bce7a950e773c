import { GATEWAY_NAMESPACE, isImplied } from '../../apis/ingress/implied-names.js';
import type { ListDifference } from '../../util/differences.js';
import type { ListenerNode } from '../nodes/listener.js';
import type { HostRefusal, RouteNode } from '../nodes/route.js';
import { hostnameChain } from '../references/hostname.js';
import { answersChallenges } from './challenge-routes.js';
import { HostClaims } from './host-claims.js';
import type { HostClaim } from './host-owner.js';

/** What takes part: a listener that is served on the shared address, or on one that all Ingresses of a class have. */
export interface SharedListener {
  readonly listener: ListenerNode;
  /** `''` is the shared one. */
  readonly address: string;
  /** Of the class: lifts the rules between route namespaces. */
  readonly crossNamespacePaths: boolean;
}

export type SharedListeners = ReadonlyMap<string, SharedListener>;

/** A claim of a listener, or of a route at a listener. */
interface Claim extends HostClaim {
  readonly listener: string;
  /** Key of the route. */
  readonly route?: string;
}

/** Which listeners and routes do not get a hostname that they want, while these listeners take part. */
export class HostOwnership {
  readonly listeners: SharedListeners;
  readonly #isolation: Isolation;
  readonly #claims = new HostClaims<Claim>();
  readonly #ofRoutes = new Map<string, readonly Claim[]>();
  /** By listener key: what is wrong with it. */
  readonly #lost = new Map<string, string>();

  constructor(listeners: SharedListeners) {
    this.listeners = listeners;
    this.#isolation = new Isolation([...listeners.values()].map(({ listener }) => listener));
    for (const member of listeners.values())
      if (member.listener.hostname !== '') this.#claims.add(claimOfListener(member));
  }

  get lostListeners(): ReadonlyMap<string, string> {
    return this.#lost;
  }

  /** Takes up routes that came and went; gives the keys of those for which something else holds than before. */
  follow({ removed, added }: ListDifference<RouteNode>): ReadonlySet<string> {
    for (const { key } of removed) {
      for (const claim of this.#ofRoutes.get(key) ?? []) this.#claims.remove(claim);
      this.#ofRoutes.delete(key);
    }
    for (const route of this.listeners.size > 0 ? added : []) {
      const claims = this.#claimsOf(route);
      for (const claim of claims) this.#claims.add(claim);
      if (claims.length > 0) this.#ofRoutes.set(route.key, claims);
    }
    const changed = new Set<string>();
    for (const claim of this.#claims.settle()) {
      if (claim.route === undefined) this.#noteListener(claim);
      else changed.add(claim.route);
    }
    return changed;
  }

  /** The hostnames that a route does not get. */
  refusalsOf(route: string): readonly HostRefusal[] {
    return (this.#ofRoutes.get(route) ?? []).flatMap((claim) => {
      const refusal = this.#claims.refusalOf(claim);
      return refusal ? [{ listener: claim.listener, hostname: claim.hostname, ...refusal }] : [];
    });
  }

  #noteListener(claim: Claim): void {
    const refusal = this.#claims.refusalOf(claim);
    if (refusal) this.#lost.set(claim.listener, `Hostname ${claim.hostname} ${refusal.message}`);
    else this.#lost.delete(claim.listener);
  }

  #claimsOf(route: RouteNode): readonly Claim[] {
    const attached = route.parents.flatMap((parent) => parent.attached);
    const wanted = attached.flatMap(({ listener, hostnames }) => {
      const member = this.listeners.get(listener.key);
      // Where a more specific listener of the Gateway answers the hostname is never served, so nothing is claimed.
      const served = hostnames.filter(
        (hostname) => member && this.#isolation.listenerFor(listener, hostname) === listener.hostname,
      );
      return member ? served.map((hostname) => ({ member, hostname })) : [];
    });
    return wanted.map(({ member, hostname }, place) => claimOfRoute(route, { hostname, place }, member));
  }
}

/** Of claims of one age those of Ingresses come before all others. */
const FIRST = '-';

function gatewayNamespaceOf({ owner }: ListenerNode): string {
  return isImplied(owner) ? GATEWAY_NAMESPACE : owner.namespace;
}

function claimOfListener({ listener, address, crossNamespacePaths }: SharedListener): Claim {
  const { createdAt, namespace, name, kind } = listener.owner;
  const isOfIngresses = isImplied(listener.owner);
  return {
    port: listener.port,
    address,
    hostname: listener.hostname,
    gatewayNamespace: gatewayNamespaceOf(listener),
    // Certificates of Ingresses lie in the namespace of those.
    ...(isOfIngresses && { routeNamespace: namespace }),
    delegatedBelow: '',
    mayShare: crossNamespacePaths,
    createdAt,
    id: `${isOfIngresses ? FIRST : '0'}/${namespace}/${name}/${listener.name}`, // Gateways before routes
    place: kind === 'Gateway' ? 0 : 1,
    listener: listener.key,
  };
}

function claimOfRoute(
  route: RouteNode,
  { hostname, place }: Pick<Claim, 'hostname' | 'place'>,
  { listener, address, crossNamespacePaths }: SharedListener,
): Claim {
  const isGuest = route.namespace === listener.owner.namespace && answersChallenges(route);
  return {
    port: listener.port,
    address,
    hostname,
    isGuest,
    gatewayNamespace: gatewayNamespaceOf(listener),
    routeNamespace: route.namespace,
    delegatedBelow: listener.hostname,
    mayShare: crossNamespacePaths || isGuest,
    createdAt: route.createdAt,
    id: `${isImplied(route) ? FIRST : '1'}/${route.id}/${route.kind}`,
    place,
    listener: listener.key,
    route: route.key,
  };
}

/** The hostnames of the listeners of each Gateway and port: the most specific one answers for a host alone. */
class Isolation {
  readonly #hostnames = new Map<string, Set<string>>();

  constructor(listeners: Iterable<ListenerNode>) {
    for (const listener of listeners) {
      const key = isolationKey(listener);
      const known = this.#hostnames.get(key);
      if (known) known.add(listener.hostname);
      else this.#hostnames.set(key, new Set([listener.hostname]));
    }
  }

  /** The hostname of the listener beside (or equal to) the given one that answers for every host of `hostname`. */
  listenerFor(listener: ListenerNode, hostname: string): string | undefined {
    const known = this.#hostnames.get(isolationKey(listener));
    if (known === undefined) return undefined;
    return known.size === 1 ? listener.hostname : hostnameChain(hostname).find((one) => known.has(one));
  }
}

function isolationKey(listener: ListenerNode): string {
  return `${listener.gateway}:${listener.port}`;
}
