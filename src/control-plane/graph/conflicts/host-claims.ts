import { hostnameChain } from '../references/hostname.js';
import {
  byPrecedence,
  type ClaimRefusal,
  type HostClaim,
  isSameOwner,
  type Owner,
  ownerAfter,
  refusalByOwner,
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
 * the other claims to its hostname, and the owner of a wildcard only the hostnames below it. No others are
 * revisited.
 */
export class HostClaims<C extends HostClaim> {
  /** By port and address. */
  readonly #sockets = new Map<string, Hosts<C>>();
  readonly #refusals = new Map<C, ClaimRefusal>();
  readonly #touched = new Map<string, Set<string>>();

  add(claim: C): void {
    this.#touch(claim).claims.add(claim);
  }

  remove(claim: C): void {
    this.#touch(claim).claims.delete(claim);
    this.#refusals.delete(claim);
  }

  /** Why a claim fails, as it was settled last. */
  refusalOf(claim: C): ClaimRefusal | undefined {
    return this.#refusals.get(claim);
  }

  /** Settles the claims that changed since the last call. Returns those whose refusal changed. */
  settle(): readonly C[] {
    const changed: C[] = [];
    for (const [socket, touched] of this.#touched) {
      const hosts = this.#sockets.get(socket) ?? new Map<string, never>();
      /** The wildcards whose owner changed. */
      const moved = new Set<string>();
      const isConcerned = (hostname: string): boolean =>
        touched.has(hostname) || (moved.size > 0 && wildcardsAbove(hostname).some((one) => moved.has(one)));
      const wildcards = [...touched].some(isWildcard) ? [...hosts.keys()].filter(isWildcard) : [];
      // Broader wildcards first, because they affect those below.
      for (const wildcard of wildcards.sort((a, b) => a.length - b.length))
        if (isConcerned(wildcard) && this.#decide(wildcard, hosts, changed)) moved.add(wildcard);
      for (const hostname of moved.size > 0 ? hosts.keys() : touched)
        if (!isWildcard(hostname) && isConcerned(hostname)) this.#decide(hostname, hosts, changed);
    }
    this.#touched.clear();
    return changed;
  }

  #touch({ port, address, hostname }: C): ClaimedHost<C> {
    const socket = `${port} ${address}`;
    const touched = this.#touched.get(socket) ?? new Set<string>();
    this.#touched.set(socket, touched.add(hostname));
    const hosts = this.#sockets.get(socket) ?? new Map<string, ClaimedHost<C>>();
    this.#sockets.set(socket, hosts);
    const host = hosts.get(hostname) ?? { claims: new Set<C>(), owner: undefined };
    hosts.set(hostname, host);
    return host;
  }

  /** Returns whether the owner changed for the hostnames below. */
  #decide(hostname: string, hosts: Hosts<C>, changed: C[]): boolean {
    const host = hosts.get(hostname);
    if (!host) return false;
    const { owner: before, claims } = host;
    if (claims.size === 0) hosts.delete(hostname);
    const above = ownersAbove(hostname, hosts);
    host.owner = undefined;
    for (const claim of claims.size > 1 ? [...claims].sort(byPrecedence) : claims) {
      const refusal = refuse(claim, host.owner, above);
      if (!refusal) host.owner = ownerAfter(host.owner, claim);
      if (this.#keep(claim, refusal)) changed.push(claim);
    }
    return !isSameOwner(before, host.owner);
  }

  /** Returns whether the refusal changed. */
  #keep(claim: C, refusal: ClaimRefusal | undefined): boolean {
    const before = this.#refusals.get(claim);
    if (before?.message === refusal?.message) return false;
    if (refusal) this.#refusals.set(claim, refusal);
    else this.#refusals.delete(claim);
    return true;
  }
}

type OwnedWildcard = readonly [wildcard: string, owner: Owner];

function refuse(
  claim: HostClaim,
  owner: Owner | undefined,
  above: readonly OwnedWildcard[],
): ClaimRefusal | undefined {
  for (const [wildcard, its] of above) {
    const refusal = refusalByWildcard(wildcard, its, claim);
    if (refusal) return refusal;
  }
  return refusalByOwner(owner, claim);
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
