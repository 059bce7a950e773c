/** Which objects a gap in some namespaces affects. A restriction can come from any link between a route and its class. */
import { parseNamespacedName } from '../../shared/formats/object-keys.js';
import { someField } from '../../shared/util/some-field.js';
import type { ClusterSnapshot } from './cluster-snapshot.js';
import { parentRefsOf, usesDefaultGateways } from './gateway/default-gateways.js';
import { classNameOf, type Ingress } from './ingress/index.js';
import { type Kind, KINDS } from './kinds.js';
import { keyOf, type KubernetesObject } from './meta.js';
import type { ObjectsByKind } from './objects.js';
import { belongsTo } from './source-gaps.js';

type Namespaces = ReadonlySet<unknown>;
type ParentKind = 'GatewayClass' | 'Gateway' | 'ListenerSet' | 'IngressClass';
type Parent = readonly [kind: ParentKind, key: string];

export const ROUTE_KINDS = ['HTTPRoute', 'GRPCRoute', 'TLSRoute', 'TCPRoute', 'UDPRoute'] as const;
const HOST_KINDS = ['Gateway', 'ListenerSet', 'HTTPRoute', 'GRPCRoute', 'TLSRoute', 'Ingress'] as const;
type WithHosts = ObjectsByKind[(typeof HOST_KINDS)[number]];

/**
 * Whether an object is in one of the namespaces, refers to one, or inherits from an object that they affect. Only the
 * newest version of each object counts, so an edit that removes the dependency applies.
 *
 * @param views the served snapshot and, if changes wait, the observed one
 */
export function dependsOn(
  namespaces: Namespaces,
  object: KubernetesObject,
  views: readonly ClusterSnapshot[],
): boolean {
  const known = KINDS.find(({ kind }) => kind === object.kind);
  const newest = known && newestOf(known.kind, keyOf(object), views);
  if (!newest) return refersTo(namespaces, object);
  return (
    refersTo(namespaces, newest.object) ||
    newest.parents.some((parent) => passesOn(namespaces, parent, views))
  );
}

/** A deleted object is found in its served form. */
function newestOf(
  kind: Kind,
  key: string,
  views: readonly ClusterSnapshot[],
): { readonly object: ObjectsByKind[Kind]; readonly parents: readonly Parent[] } | undefined {
  const object = views.findLast((view) => view[kind].has(key))?.[kind].get(key);
  if (!object) return undefined;
  const parents = views.flatMap((view) => (view[kind].get(key) === object ? parentsOf(object, view) : []));
  return { object, parents };
}

/** The objects through which an object is served, up to its class. */
export function ancestorsOf(object: KubernetesObject, view: ClusterSnapshot): readonly KubernetesObject[] {
  return parentsOf(object, view).flatMap(([kind, key]) => {
    const parent = view[kind].get(key);
    return parent ? [parent, ...ancestorsOf(parent, view)] : [];
  });
}

/**
 * As `namespace hostname`, sorted: what the objects of other namespaces name that cannot be served without the unread
 * namespaces, or that wait. Another replica may serve them. An empty hostname stands for any.
 */
export function cutOffHosts(
  unread: Namespaces,
  admitted: ClusterSnapshot,
  observed: ClusterSnapshot,
): readonly string[] {
  // An unread namespace may have a default Gateway.
  const mayLackDefault = ({ spec }: WithHosts): boolean =>
    unread.size > 0 && 'useDefaultGateways' in spec && usesDefaultGateways(spec);
  const isCutOff = (object: WithHosts, view: ClusterSnapshot): boolean =>
    mayLackDefault(object) ||
    [object, ...ancestorsOf(object, view)].some((one) =>
      one.kind === 'GatewayClass' || one.kind === 'IngressClass'
        ? refersTo(unread, one)
        : parentsOf(one, view).some(
            ([, key]) => key.includes('/') && unread.has(parseNamespacedName(key).namespace),
          ),
    );
  const hosts = [admitted, observed].flatMap((view) =>
    HOST_KINDS.flatMap((kind) =>
      [...view[kind]]
        .filter(([key, one]) => !belongsTo(unread, one) && (!admitted[kind].has(key) || isCutOff(one, view)))
        .flatMap(([, one]) => hostnamesOf(one).map((hostname) => `${one.metadata.namespace} ${hostname}`)),
    ),
  );
  return [...new Set(hosts)].sort();
}

/** Annotations can give an Ingress further hostnames. */
function hostnamesOf(object: WithHosts): readonly string[] {
  if (object.kind === 'Ingress') return [''];
  if (object.kind === 'Gateway' || object.kind === 'ListenerSet')
    return object.spec.listeners.flatMap(({ hostname }) => hostname ?? []);
  return object.spec.hostnames?.length ? object.spec.hostnames : [''];
}

/** A certificate in another namespace does not affect the routes of a Gateway, unless an edit of the Gateway waits. */
function passesOn(namespaces: Namespaces, [kind, key]: Parent, views: readonly ClusterSnapshot[]): boolean {
  const newest = newestOf(kind, key, views);
  if (!newest) return false;
  const { object, parents } = newest;
  const isChanged = views.some((view) => view[kind].get(key) !== object);
  const isAffected = kind === 'GatewayClass' || kind === 'IngressClass' || isChanged ? refersTo : belongsTo;
  return (
    isAffected(namespaces, object) ||
    (object.kind === 'ListenerSet' && namespaces.has(object.spec.parentRef.namespace)) ||
    parents.some((next) => passesOn(namespaces, next, views))
  );
}

function refersTo(namespaces: Namespaces, object: KubernetesObject): boolean {
  return (
    belongsTo(namespaces, object) ||
    ('spec' in object &&
      someField(object.spec, (field, value) => field === 'namespace' && namespaces.has(value)))
  );
}

/** Each parent is of a kind that is closer to the class, so the chain ends. */
function parentsOf(object: KubernetesObject, view: ClusterSnapshot): readonly Parent[] {
  const key = keyOf(object);
  const keyOfRef = (ref: { readonly namespace?: string; readonly name: string }): string =>
    `${ref.namespace ?? object.metadata.namespace ?? ''}/${ref.name}`;
  const { kind } = object;
  if (kind === 'Gateway') {
    const name = view.Gateway.get(key)?.spec.gatewayClassName;
    return name === undefined ? [] : [['GatewayClass', name]];
  }
  if (kind === 'ListenerSet') {
    const ref = view.ListenerSet.get(key)?.spec.parentRef;
    return ref ? [['Gateway', keyOfRef(ref)]] : [];
  }
  if (kind === 'Ingress') return classesOf(view.Ingress.get(key), view).map((name) => ['IngressClass', name]);
  if (!isRouteKind(kind)) return [];
  const route = view[kind].get(key);
  return (route ? parentRefsOf(route, view.Gateway.values()) : []).map((ref) => [
    ref.kind === 'ListenerSet' ? 'ListenerSet' : 'Gateway',
    keyOfRef(ref),
  ]);
}

function isRouteKind(kind: string): kind is (typeof ROUTE_KINDS)[number] {
  return ROUTE_KINDS.some((one) => one === kind);
}

/** Without a name, any class may be the default. */
function classesOf(ingress: Ingress | undefined, { IngressClass }: ClusterSnapshot): readonly string[] {
  if (!ingress) return [];
  const name = classNameOf(ingress);
  return name === undefined ? [...IngressClass.keys()] : [name];
}
