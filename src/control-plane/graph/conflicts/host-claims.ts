import { collect } from '../../../shared/util/collections/collections.js';
import { GATEWAY_NAMESPACE } from '../../apis/ingress/implied-names.js';
import { HostnameTree } from '../references/hostname-tree.js';
import { hostnameChain } from '../references/hostname.js';
import { HTTP_PORT, HTTPS_PORT } from './challenge-routes.js';
import {
  byPrecedence,
  type ClaimRefusal,
  type HostClaim,
  isSameOwner,
  outranks,
  type Owner,
  ownerAfter,
  refusalByHttps,
  refusalByOwner,
  refusalByRecord,
  refusalByWildcard,
} from './host-owner.js';

/** The claims to a hostname on a port, and its owner. */
interface ClaimedHost<C extends HostClaim> {
  readonly claims: Set<C>;
  owner: Owner | undefined;
}

type Hosts<C extends HostClaim> = Map<string, ClaimedHost<C>>;

/**
 * Grants hostnames to the oldest claims, and updates the grants as claims come and go. A claim affects only
 * the other claims to its hostname, and the owner of a wildcard only the hostnames below it. A claim on port
 * 443 also affects those hostnames on port 80. No others are revisited.
 */
export class HostClaims<C extends HostClaim> {
  /** By socket, which is written as `port address`. */
  readonly #sockets = new Map<string, Hosts<C>>();
  readonly #refusals = new Map<C, ClaimRefusal>();
  /** The hostnames that need a new decision, by socket. */
  readonly #touched = new Map<string, Set<string>>();
  /** The claimed hostnames of all sockets. */
  readonly #tree = new HostnameTree();

  /** The claims to some hostnames, or all claims. */
  list(hostnames?: ReadonlySet<string>): readonly C[] {
    return collect(this.#sockets.values(), (hosts) =>
      collect(hostnames ?? hosts.keys(), (hostname) => [...(hosts.get(hostname)?.claims ?? [])]),
    );
  }

  add(claim: C): void {
    this.#touch(claim).claims.add(claim);
  }

  remove(claim: C): void {
    this.#touch(claim).claims.delete(claim);
    this.#refusals.delete(claim);
  }

  /** Why a claim was refused by the last call of {@link settle}. Undefined if it was granted. */
  refusalOf(claim: C): ClaimRefusal | undefined {
    return this.#refusals.get(claim);
  }

  /** Grants or refuses the claims to every hostname that has changed since the last call. Returns those with a new result. */
  settle(): readonly C[] {
    const changed: C[] = [];
    for (const [socket, touched] of this.#touched)
      if (portOf(socket) === HTTPS_PORT) this.#markHttpHosts(withPort(socket, HTTP_PORT), touched);
    // Port 80 last, because it depends on port 443.
    const rank = (socket: string): number => Number(portOf(socket) === HTTP_PORT);
    for (const [socket, touched] of [...this.#touched].sort(([a], [b]) => rank(a) - rank(b)))
      this.#settleSocket(socket, touched, changed);
    this.#touched.clear();
    return changed;
  }

  #settleSocket(socket: string, touched: ReadonlySet<string>, changed: C[]): void {
    const hosts = this.#sockets.get(socket) ?? new Map<string, never>();
    const secure = portOf(socket) === HTTP_PORT ? this.#sockets.get(withPort(socket, HTTPS_PORT)) : undefined;
    const decide = (hostname: string): boolean => this.#decide(hostname, { hosts, secure }, changed);
    /** The wildcards whose owner changed. */
    const newlyOwned = new Set<string>();
    const needsDecision = (hostname: string): boolean =>
      touched.has(hostname) ||
      (newlyOwned.size > 0 && wildcardsAbove(hostname).some((one) => newlyOwned.has(one)));
    const reached = this.#tree.within([...touched].filter(isWildcard));
    const wildcards = reached.filter(isWildcard);
    // Broader wildcards first, because they affect those below.
    for (const wildcard of wildcards.sort((a, b) => a.length - b.length))
      if (needsDecision(wildcard) && decide(wildcard)) newlyOwned.add(wildcard);
    for (const hostname of newlyOwned.size > 0 ? new Set([...touched, ...reached]) : touched)
      if (!isWildcard(hostname) && needsDecision(hostname)) decide(hostname);
  }

  /** Marks the hostnames on port 80 that changes on port 443 can affect. */
  #markHttpHosts(socket: string, secure: ReadonlySet<string>): void {
    const hosts = this.#sockets.get(socket);
    if (!hosts) return;
    for (const hostname of [...secure, ...this.#tree.within([...secure].filter(isWildcard))])
      if (hosts.has(hostname)) this.#mark(socket, hostname);
  }

  #mark(socket: string, hostname: string): void {
    this.#touched.set(socket, (this.#touched.get(socket) ?? new Set<string>()).add(hostname));
  }

  #touch({ port, address, hostname }: C): ClaimedHost<C> {
    const socket = `${port} ${address}`;
    this.#mark(socket, hostname);
    const hosts = this.#sockets.get(socket) ?? new Map<string, ClaimedHost<C>>();
    this.#sockets.set(socket, hosts);
    const host = hosts.get(hostname) ?? { claims: new Set<C>(), owner: undefined };
    if (!hosts.has(hostname)) this.#tree.add(hostname);
    hosts.set(hostname, host);
    return host;
  }

  /** Decides all claims to one hostname. Returns whether its owner changed, which affects the hostnames below it. */
  #decide(
    hostname: string,
    { hosts, secure }: { readonly hosts: Hosts<C>; readonly secure: Hosts<C> | undefined },
    changed: C[],
  ): boolean {
    const host = hosts.get(hostname);
    if (!host) return false;
    const { owner: before, claims } = host;
    if (claims.size === 0 && hosts.delete(hostname)) this.#tree.remove(hostname);
    const above = ownersAbove(hostname, hosts);
    const overHttps = secure ? this.#grantedRoutes(hostname, secure) : [];
    host.owner = undefined;
    for (const claim of claims.size > 1 ? [...claims].sort(byPrecedence) : claims) {
      const ofHttps = refusalByHttps(overHttps, host.owner, claim);
      const reserving = above.filter(([, owner]) => !outranks(overHttps, claim, owner));
      const isBesideOwner = claim.isSolver === true && outranks(overHttps, claim, host.owner);
      const ofPort = refuse(claim, isBesideOwner ? undefined : host.owner, reserving);
      const refusal = ofHttps ? { ...ofHttps, ...ofPort } : ofPort;
      if (!refusal) host.owner = ownerAfter(host.owner, claim);
      if (this.#storeResult(claim, refusal)) changed.push(claim);
    }
    return !isSameOwner(before, host.owner);
  }

  /** The claims of the routes that serve a hostname, by its name or else by the closest wildcard. Oldest first. */
  #grantedRoutes(hostname: string, hosts: Hosts<C>): readonly C[] {
    for (const name of [hostname, ...wildcardsAbove(hostname)]) {
      const claims = hosts.get(name)?.claims;
      if (!claims || name === '') continue;
      const granted = [...claims].filter(
        (claim) =>
          claim.trusts !== undefined &&
          claim.isGuest !== true &&
          (name === hostname || reservesHttp(claim)) &&
          !this.#refusals.has(claim),
      );
      if (granted.length > 0) return granted.sort(byPrecedence);
    }
    return [];
  }

  /** Stores the result of a claim, and returns whether it changed. */
  #storeResult(claim: C, refusal: ClaimRefusal | undefined): boolean {
    const before = this.#refusals.get(claim);
    if (before?.message === refusal?.message && before?.isFinal === refusal?.isFinal) return false;
    if (refusal) this.#refusals.set(claim, refusal);
    else this.#refusals.delete(claim);
    return true;
  }
}

/**
 * Whether a wildcard on port 443 also reserves the names below it on port 80. An Ingress's wildcard does not: the Ingress
 * claims port 80 separately, and its rank on port 443 may date from when it had only a wildcard certificate.
 */
function reservesHttp({ yields, gatewayNamespace }: HostClaim): boolean {
  return yields !== true && gatewayNamespace !== GATEWAY_NAMESPACE;
}

type OwnedWildcard = readonly [wildcard: string, owner: Owner];

function refuse(
  claim: HostClaim,
  owner: Owner | undefined,
  above: readonly OwnedWildcard[],
): ClaimRefusal | undefined {
  if (claim.isGranted === true) return undefined;
  for (const [wildcard, its] of above) {
    const refusal = refusalByWildcard(wildcard, its, claim);
    if (refusal) return refusal;
  }
  const isExempt = claim.resistsGrants === true && owner?.first.isGranted === true;
  return refusalByOwner(isExempt ? undefined : owner, claim) ?? refusalByRecord(claim);
}

function ownersAbove<C extends HostClaim>(hostname: string, hosts: Hosts<C>): readonly OwnedWildcard[] {
  return wildcardsAbove(hostname).flatMap((wildcard) => {
    const owner = hosts.get(wildcard)?.owner;
    return owner ? [[wildcard, owner] as const] : [];
  });
}

function wildcardsAbove(hostname: string): readonly string[] {
  return hostnameChain(hostname).filter((one) => one !== hostname && one !== '');
}

function isWildcard(hostname: string): boolean {
  return hostname.startsWith('*.');
}

function portOf(socket: string): number {
  return Number.parseInt(socket, 10);
}

function withPort(socket: string, port: number): string {
  return `${port}${socket.slice(socket.indexOf(' '))}`;
}
