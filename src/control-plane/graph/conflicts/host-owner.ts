import type { ProblemId } from '../../../shared/causes/object-problems.js';
import { GATEWAY_NAMESPACE } from '../../apis/ingress/implied-names.js';
import { compareText } from '../../../shared/util/collections/collections.js';
import { coversHostname } from '../references/hostname.js';
import { UNRECORDED } from './host-record.js';

/**
 * A claim to a hostname on a port of a shared address. A request does not say which object it is meant for,
 * so a hostname belongs to the namespace that claimed it first. A wildcard blocks newer claims from other
 * namespaces to the hostnames below it.
 */
export interface HostClaim {
  readonly port: number;
  /** `''` is the shared address. The Ingresses of a class may have an address of their own. */
  readonly address: string;
  readonly hostname: string;
  /** The namespace of the Gateway or ListenerSet. All Ingresses have `GATEWAY_NAMESPACE`, so none shares a host with a Gateway. */
  readonly gatewayNamespace: string;
  /** Namespace of the routes that serve the hostname; absent while only a listener claims it. */
  readonly routeNamespace?: string;
  /**
   * The hostname of the route's listener, or `''`. The Gateway's owner has delegated the names within it to the attached
   * routes, so a route's wildcard that covers the whole listener does not block them.
   */
  readonly delegatedBelow: string;
  /** Whether routes of several namespaces may serve a hostname together. */
  readonly mayShare: boolean;
  /** An ACME solver or a host pattern. It serves beside the owner and never becomes the owner, so it blocks no later claim. */
  readonly isGuest?: boolean;
  /** The route serves nothing but ACME challenges. */
  readonly isSolver?: boolean;
  /** The Namespace owns the hostname by a grant. Such a claim is never refused, and precedes those of other classes. */
  readonly isGranted?: boolean;
  /** A listener that a Gateway provides for teams, and that has no certificate for a single host. No grant displaces it. */
  readonly resistsGrants?: boolean;
  /** A wildcard that does not block the hostnames below it. */
  readonly yields?: boolean;
  /**
   * For a route on port 443, the namespaces that may serve the hostname on port 80. For a route on port 80, the namespaces
   * that its annotation allows to respond to ACME challenges.
   */
  readonly trusts?: readonly string[];
  /** Set for a route on port 80 that could respond to an ACME challenge. It must be in `trusts` of the HTTPS routes. */
  readonly needsTrust?: boolean;
  /** Set for a team's listener on port 80 and for its routes. They would hide the Gateway's redirect and solvers. */
  readonly isAtTeamListener?: boolean;
  /** Its position in the record of hostnames, which takes precedence over its age. Absent: not recorded. */
  readonly rank?: number;
  /** The namespace that owns the hostname according to the record, and whose objects cannot be read now. It keeps the hostname. */
  readonly unreadOwner?: string | undefined;
  readonly createdAt: number;
  /** Breaks ties between claims of the same age. */
  readonly id: string;
  /** Breaks ties between claims with the same id. */
  readonly position: number;
}

/** Why a claim fails, as the end of a sentence that begins with the hostname. */
export interface ClaimRefusal {
  readonly reason: 'HostnameConflict' | 'NotAllowedByListeners';
  readonly message: string;
  readonly problem?: ProblemId;
  /** The refusal also applies to an ACME solver that the owner on the same port trusts. */
  readonly isFinal?: boolean;
}

/** The owner of a hostname, with the claims that established it. They block only claims of lower precedence. */
export interface Owner {
  /** The first granted claim, of a listener or a route. It determines the namespace of the Gateway. */
  readonly first: HostClaim;
  /** The claim that determines the namespace of the routes. */
  readonly routes: HostClaim | undefined;
}

export function byPrecedence(a: HostClaim, b: HostClaim): number {
  const byRecord = (a.rank ?? UNRECORDED) - (b.rank ?? UNRECORDED);
  return byRecord || a.createdAt - b.createdAt || compareText(a.id, b.id) || a.position - b.position;
}

/** The owner of a hostname after a claim is applied. */
export function ownerAfter(owner: Owner | undefined, claim: HostClaim): Owner | undefined {
  if (claim.isGuest === true || owner?.routes) return owner;
  const routes = claim.routeNamespace === undefined ? undefined : claim;
  return owner && !routes ? owner : { first: owner?.first ?? claim, routes };
}

/** Whether two owners have the same effect on all other claims. */
export function isSameOwner(a: Owner | undefined, b: Owner | undefined): boolean {
  return isSameClaim(a?.first, b?.first) && isSameClaim(a?.routes, b?.routes);
}

function isSameClaim(a: HostClaim | undefined, b: HostClaim | undefined): boolean {
  if (!a || !b) return a === b;
  const isSameTenant = a.gatewayNamespace === b.gatewayNamespace && a.routeNamespace === b.routeNamespace;
  return isSameTenant && a.yields === b.yields && a.isGranted === b.isGranted && byPrecedence(a, b) === 0;
}

/** The refusal caused by the owner of the hostname itself. */
export function refusalByOwner(owner: Owner | undefined, claim: HostClaim): ClaimRefusal | undefined {
  if (!owner) return undefined;
  const { gatewayNamespace, routeNamespace, mayShare, isGuest } = claim;
  if (owner.first.gatewayNamespace !== gatewayNamespace) {
    const kind = owner.first.gatewayNamespace === GATEWAY_NAMESPACE ? 'an Ingress' : 'a Gateway';
    return conflict(`belongs to ${kind} in namespace ${tenantOf(owner, claim) ?? ''}`);
  }
  const known = owner.routes?.routeNamespace;
  if (routeNamespace === undefined || known === undefined || isGuest === true) return undefined;
  return known === routeNamespace || mayShare
    ? undefined
    : conflict(`belongs to routes in namespace ${known}`);
}

export function refusalByRecord({ unreadOwner }: HostClaim): ClaimRefusal | undefined {
  return unreadOwner === undefined
    ? undefined
    : conflict(
        `belongs to namespace ${unreadOwner}, which cannot be read, depends on one that cannot, or is being restored`,
      );
}

function conflict(message: string): ClaimRefusal {
  return { reason: 'HostnameConflict', message };
}

/**
 * Whoever serves a hostname on port 80 can get a certificate for it (RFC 8555 section 8.3). So the routes that had it
 * first, on port 443, decide who may.
 *
 * @param secure the granted claims of routes on port 443, oldest first
 * @param owner the owner on port 80
 */
export function refusalByHttps(
  secure: readonly HostClaim[],
  owner: Owner | undefined,
  claim: HostClaim,
): ClaimRefusal | undefined {
  const [oldest] = secure;
  const plain = owner?.routes;
  if (!oldest || byPrecedence(oldest, plain ?? claim) > 0) return undefined;
  const hidesHost = claim.isAtTeamListener === true && coversHostname(claim.hostname, oldest.hostname);
  if (claim.needsTrust !== true && !hidesHost) return undefined;
  if (isTrustedBy(secure, plain, claim)) return undefined;
  const message = `belongs to routes in namespace ${oldest.routeNamespace ?? ''}, which serve it over HTTPS`;
  return { ...conflict(message), isFinal: true };
}

/**
 * Whether the HTTPS routes of a host trust a claim on port 80, and not the owner that came there after them. That owner's
 * wildcard then does not keep out the claim, and its own use of the host does not keep out a solver.
 *
 * @param secure as for {@link refusalByHttps}
 */
export function outranks(secure: readonly HostClaim[], claim: HostClaim, owner: Owner | undefined): boolean {
  const [oldest] = secure;
  const rival = owner?.routes ?? owner?.first;
  if (!oldest || !rival || byPrecedence(rival, oldest) < 0) return false;
  return isTrustedBy(secure, undefined, claim) && !isTrustedBy(secure, undefined, rival);
}

function isTrustedBy(secure: readonly HostClaim[], plain: HostClaim | undefined, claim: HostClaim): boolean {
  const { hostname, gatewayNamespace, routeNamespace = gatewayNamespace, delegatedBelow } = claim;
  const isTrusted = (namespace = ''): boolean => secure.some(({ trusts }) => trusts?.includes(namespace));
  // As on one port, a wildcard does not block a hostname that its Gateway leaves to other routes.
  const isDelegated =
    delegatedBelow !== '' &&
    secure.every((one) => one.hostname !== hostname && coversHostname(one.hostname, delegatedBelow));
  return (
    isTrusted(routeNamespace) ||
    (isDelegated && isTrusted(gatewayNamespace)) ||
    (plain?.trusts?.includes(routeNamespace) === true && isTrusted(plain.routeNamespace))
  );
}

/** The refusal caused by the owner of a wildcard above the hostname. */
export function refusalByWildcard(
  wildcard: string,
  owner: Owner,
  claim: HostClaim,
): ClaimRefusal | undefined {
  const { delegatedBelow, gatewayNamespace, routeNamespace, mayShare } = claim;
  const isDelegated = delegatedBelow !== '' && coversHostname(wildcard, delegatedBelow);
  if (isDelegated || owner.first.yields === true || byPrecedence(owner.first, claim) > 0) return undefined;
  const known = earlierRouteNamespace(owner, claim);
  const isKeptOut =
    owner.first.gatewayNamespace === gatewayNamespace
      ? routeNamespace !== undefined && known !== undefined && known !== routeNamespace && !mayShare
      : tenantOf(owner, claim) !== tenant(gatewayNamespace, routeNamespace);
  if (!isKeptOut) return undefined;
  return {
    reason: 'NotAllowedByListeners',
    message: `is under ${wildcard}, which another namespace owns`,
    problem: 'WildcardOwned',
  };
}

/** Namespace of the routes that had the hostname before the claim. */
function earlierRouteNamespace({ routes }: Owner, claim: HostClaim): string | undefined {
  return routes && byPrecedence(routes, claim) < 0 ? routes.routeNamespace : undefined;
}

function tenantOf(owner: Owner, claim: HostClaim): string | undefined {
  return tenant(owner.first.gatewayNamespace, earlierRouteNamespace(owner, claim));
}

/** The namespace that counts as the owner: that of the Gateway or, because an Ingress has no Gateway, that of the Ingress. */
function tenant(gatewayNamespace: string, routeNamespace: string | undefined): string | undefined {
  return gatewayNamespace === GATEWAY_NAMESPACE ? routeNamespace : gatewayNamespace;
}
