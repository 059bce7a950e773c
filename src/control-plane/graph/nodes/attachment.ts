import type { KubernetesObject } from '../../apis/meta.js';
import { prefixed } from '../../../shared/causes/problem-message.js';
import { appendTo, toExactLength } from '../../../shared/util/collections/collections.js';
import { perObject } from '../../../shared/util/lazy.js';
import type { ParentRef } from '../../apis/gateway/references.js';
import { GATEWAY_GROUP } from '../../apis/groups.js';
import type { Condition } from '../../apis/meta.js';
import type { ParentReference } from '../../apis/object-ref.js';
import { ROUTE_PENDING, routeConditions } from '../conditions/route.js';
import type { Scope } from '../context.js';
import { hostnameChain, intersectHostnames, normalizeHostname } from '../references/hostname.js';
import { selects } from '../references/label-selector.js';
import type { GatewayNode } from './gateway-node.js';
import type { ListenerNode } from './listener-node.js';
import type { RouteKind } from './route-kind.js';

/** A `parentRefs` entry that names one of our Gateways or ListenerSets. */
export interface ParentNode {
  readonly ref: ParentReference;
  /** Where the route attaches; empty when it is refused. */
  readonly attached: readonly AttachedListener[];
  /** Why Accepted is not True. */
  readonly refused?: Condition;
  /** What the route asks for beyond the grants of its namespace, if it is attached nevertheless. */
  readonly notGranted?: Condition;
  /** The class of the Gateway allows TricksterFilters. */
  readonly allowsFilters?: true;
}

export interface AttachedListener {
  readonly listener: ListenerNode;
  /** What the hostnames of listener and route have in common; `['']` for any. */
  readonly hostnames: readonly string[];
  /** The route's own hostname, if it gets the listener's hostname only through that broader wildcard. */
  readonly wildcard?: string;
  /** Present if grants decide: the hostnames, or names within them, that the route's namespace owns. */
  readonly owned?: readonly string[];
  /** The hostnames for which an ACME solver has no grant, so that it needs the trust of their owners. */
  readonly untrusted?: readonly { readonly hostname: string; readonly owners: readonly string[] }[];
}

/** What decides where a route attaches, the same for all kinds of routes. */
interface AttachingRoute {
  readonly kind: RouteKind;
  readonly namespace: string;
  readonly parentRefs: readonly ParentRef[];
  /** The entries of `parentRefs` from this index on are default Gateways. */
  readonly firstDefault: number;
  /** As written; undefined for kinds without hostnames. */
  readonly hostnames?: readonly string[] | undefined;
  readonly isPending?: boolean | undefined;
  /** The route of an Ingress names another namespace's listener only if it is granted a path of that host. */
  readonly isImplied?: boolean;
}

/**
 * One node for each parentRef that this controller manages. The others belong to other controllers and get no
 * status.
 */
export function attachRoute(route: AttachingRoute, scope: Scope): readonly ParentNode[] {
  const parents: ParentNode[] = [];
  const refusingDefaults: ParentNode[] = [];
  for (const [index, parentRef] of route.parentRefs.entries()) {
    const parent = findParent(parentRef, route, scope);
    if (!parent) continue;
    const ref = fillIn(parentRef, route.namespace);
    const found = parent.refused ?? attach(parentRef, route, parent.listeners, scope);
    if ('type' in found)
      (index < route.firstDefault ? parents : refusingDefaults).push({ ref, attached: [], refused: found });
    else if (route.isPending === true) parents.push({ ref, attached: [], refused: ROUTE_PENDING });
    else {
      const gateway = scope.lookup.find('gateways', found[0]?.listener.gateway ?? '');
      parents.push({ ref, attached: found, ...(gateway?.parameters.filters && { allowsFilters: true }) });
    }
  }
  // A default Gateway may be for other teams, so its refusal matters only if no parent accepts the route.
  return toExactLength(
    parents.some(({ refused }) => refused?.status !== 'False') ? parents : [...parents, ...refusingDefaults],
  );
}

/** The parentRef as its status entry repeats it: the helper of the conformance suite compares every field. */
function fillIn(parentRef: ParentRef, routeNamespace: string): ParentReference {
  const { group, kind, namespace = routeNamespace, name, sectionName, port } = parentRef;
  return {
    group,
    kind,
    namespace,
    name,
    ...(sectionName !== undefined && { sectionName }),
    ...(port !== undefined && { port }),
  };
}

interface Parent {
  readonly listeners: readonly ListenerNode[];
  /** No route attaches to a Gateway that cannot be served at all. */
  readonly refused?: Condition;
}

/** The parent with its own listeners; those of its ListenerSets are not the Gateway's (GEP-1713). */
function findParent(
  { group, kind, namespace, name }: ParentRef,
  route: AttachingRoute,
  { lookup }: Scope,
): Parent | undefined {
  if (group !== GATEWAY_GROUP) return undefined;
  const key = `${namespace ?? route.namespace}/${name}`;
  if (kind === 'Gateway') return asParent(lookup.find('gateways', key));
  if (kind !== 'ListenerSet') return undefined;
  const listenerSet = lookup.find('listenerSets', key);
  if (!listenerSet) return undefined;
  const { refused } = asParent(lookup.find('gateways', listenerSet.gateway)) ?? {};
  // A ListenerSet that its Gateway does not allow has no listeners to attach to.
  return { listeners: listenerSet.allowed ? listenerSet.listeners : [], ...(refused && { refused }) };
}

function asParent(gateway: GatewayNode | undefined): Parent | undefined {
  if (!gateway?.refused) return gateway;
  const problem = prefixed(`Gateway ${gateway.id} is not accepted`, gateway.refused);
  return { listeners: [], refused: routeConditions.noMatchingParent(problem) };
}

function attach(
  parentRef: ParentRef,
  route: AttachingRoute,
  listeners: readonly ListenerNode[],
  scope: Scope,
): readonly AttachedListener[] | Condition {
  const { sectionName, port } = parentRef;
  const isNarrowed = sectionName !== undefined || port !== undefined;
  const selected = !isNarrowed
    ? listeners
    : listeners.filter(
        (listener) =>
          (sectionName === undefined || listener.name === sectionName) &&
          (port === undefined || listener.port === port),
      );
  if (selected.length === 0) return routeConditions.noMatchingParent(describeMiss(parentRef));

  const allows = (listener: ListenerNode): boolean =>
    listener.supportedKinds.includes(route.kind) &&
    (route.isImplied === true ||
      allowsNamespace(listener.namespaces, listener.owner.namespace, route.namespace, (name) =>
        scope.lookup.find('namespaces', name),
      ));
  const attached = listenersFor(route.hostnames, selected).flatMap((listener) => {
    const hostnames = allows(listener) ? commonHostnames(listener.hostname, route.hostnames) : [];
    const wildcard = broaderHostname(listener.hostname, route.hostnames);
    return hostnames.length > 0 ? [{ listener, hostnames, ...(wildcard !== undefined && { wildcard }) }] : [];
  });
  if (attached.length > 0) return toExactLength(attached);
  return selected.some(allows)
    ? routeConditions.noMatchingListenerHostname(route.hostnames ?? [])
    : routeConditions.notAllowedByListeners(describeRefusal(selected, route));
}

/** The hostnames that the route serves through the listener, sorted and deduplicated. */
function commonHostnames(
  listenerHostname: string,
  routeHostnames: readonly string[] | undefined,
): readonly string[] {
  if (routeHostnames === undefined || routeHostnames.length === 0) return [listenerHostname];
  const common = new Set<string>();
  for (const hostname of routeHostnames) {
    const both = intersectHostnames(listenerHostname, normalizeHostname(hostname));
    if (both !== undefined) common.add(both);
  }
  return [...common].sort();
}

function broaderHostname(
  listenerHostname: string,
  routeHostnames: readonly string[] = [],
): string | undefined {
  if (!routeHostnames.some((hostname) => hostname.startsWith('*'))) return undefined;
  const written = new Set(routeHostnames.map(normalizeHostname));
  const nearest = hostnameChain(listenerHostname).find((hostname) => written.has(hostname));
  return nearest === listenerHostname ? undefined : nearest;
}

function describeMiss({ kind, name, sectionName, port }: ParentRef): string {
  const wanted = [
    ...(sectionName === undefined ? [] : [`name ${sectionName}`]),
    ...(port === undefined ? [] : [`port ${port}`]),
  ];
  return wanted.length === 0
    ? `parentRefs: ${kind} ${name} has no listener`
    : `parentRefs: ${kind} ${name} has no listener with ${wanted.join(' and ')}`;
}

function describeRefusal(selected: readonly ListenerNode[], route: AttachingRoute): string {
  const names = selected.map(({ name }) => name).join(', ');
  const kinds = [...new Set(selected.flatMap(({ supportedKinds }) => supportedKinds))].sort();
  if (!kinds.includes(route.kind)) {
    const served = kinds.length === 0 ? 'no routes' : kinds.map((kind) => `${kind}s`).join(' and ');
    return `parentRefs: the protocol and allowedRoutes.kinds of listeners ${names} allow ${served}, not ${route.kind}s`;
  }
  return `parentRefs: listeners ${names} do not allow ${route.kind}s from namespace ${route.namespace}; change their allowedRoutes.namespaces`;
}

/** Fewer listeners than this are scanned without an index. */
const MANY = 16;

/**
 * The indexes of listeners by hostname. An object with thousands of listeners has thousands of routes that
 * look them up.
 */
const indexesByHostname = perObject((listeners: readonly ListenerNode[]) => {
  const indexes = new Map<string, number[]>();
  for (const [index, { hostname }] of listeners.entries()) appendTo(indexes, hostname, index);
  return indexes;
});

/** The listeners that may overlap with these hostnames, in their original order. */
export function listenersFor(
  hostnames: readonly string[] | undefined,
  listeners: readonly ListenerNode[],
): readonly ListenerNode[] {
  const wanted = (hostnames ?? []).map(normalizeHostname);
  const isExact = wanted.length > 0 && !wanted.some((one) => one === '' || one.startsWith('*.'));
  if (!isExact || listeners.length < MANY) return listeners;
  const byHostname = indexesByHostname(listeners);
  const near = new Set(wanted.flatMap(hostnameChain).flatMap((hostname) => byHostname.get(hostname) ?? []));
  return [...near].sort((a, b) => a - b).flatMap((index) => listeners[index] ?? []);
}

/** Evaluates `allowedRoutes.namespaces` or `allowedListeners.namespaces` of a parent in `parentNamespace`. */
export function allowsNamespace(
  { from, selector }: ListenerNode['namespaces'],
  parentNamespace: string,
  namespace: string,
  findNamespace: (name: string) => Pick<KubernetesObject, 'metadata'> | undefined,
): boolean {
  if (from !== 'Selector') return from === 'All' || (from === 'Same' && namespace === parentNamespace);
  const labels = findNamespace(namespace)?.metadata.labels;
  return selector !== undefined && labels !== undefined && selects(selector, labels);
}
