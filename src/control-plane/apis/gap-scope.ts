/** Which objects a gap in some namespaces affects. A restriction can come from any link between a route and its class. */
import { someField } from '../../shared/util/some-field.js';
import type { ClusterSnapshot } from './cluster-snapshot.js';
import type { Ingress } from './ingress/index.js';
import { keyOf, type KubernetesObject } from './meta.js';
import { belongsTo } from './source-gaps.js';

type Namespaces = ReadonlySet<unknown>;
type ParentKind = 'GatewayClass' | 'Gateway' | 'ListenerSet' | 'IngressClass';
type Parent = readonly [kind: ParentKind, key: string];

const ROUTE_KINDS = ['HTTPRoute', 'GRPCRoute', 'TLSRoute', 'TCPRoute', 'UDPRoute'] as const;

/**
 * Whether an object is in one of the namespaces, refers to one, or inherits from an object that they affect.
 *
 * @param views the served snapshot and, if changes wait, the observed one
 */
export function dependsOn(
  namespaces: Namespaces,
  object: KubernetesObject,
  views: readonly ClusterSnapshot[],
): boolean {
  return (
    refersTo(namespaces, object) ||
    views.some((view) => parentsOf(object, view).some((parent) => passesOn(namespaces, parent, views)))
  );
}

/** A certificate in another namespace does not affect the routes of a Gateway, unless an edit of the Gateway waits. */
function passesOn(namespaces: Namespaces, [kind, key]: Parent, views: readonly ClusterSnapshot[]): boolean {
  const versions = new Set(views.map((view) => view[kind].get(key)));
  const isAffected =
    kind === 'GatewayClass' || kind === 'IngressClass' || versions.size > 1 ? refersTo : belongsTo;
  return [...versions].some(
    (parent) =>
      parent !== undefined &&
      (isAffected(namespaces, parent) ||
        (parent.kind === 'ListenerSet' && namespaces.has(parent.spec.parentRef.namespace)) ||
        views.some((view) => parentsOf(parent, view).some((next) => passesOn(namespaces, next, views)))),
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
  return (view[kind].get(key)?.spec.parentRefs ?? []).map((ref) => [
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
  const name = ingress.metadata.annotations?.['kubernetes.io/ingress.class'] ?? ingress.spec.ingressClassName;
  return name === undefined ? [...IngressClass.keys()] : [name];
}
