/** Turns the internal keys of the configuration into the ids of the objects that users wrote. */
import {
  type ObjectKey,
  parseNamespacedName,
  parseObjectKey,
  routeObjectOf,
} from '../../shared/formats/object-keys.js';
import {
  GATEWAY_NAMESPACE,
  isImplied,
  routeNameOf,
  shownName,
} from '../../control-plane/apis/ingress/implied-names.js';
import { ROUTE_KINDS } from '../../control-plane/apis/gap-scope.js';
import { type ControlOrigin, originOf } from '../../shared/ir/denials.js';
import { backendNameOf, backendPortOf } from '../../shared/ir/upstream.js';

export function objectId({ kind, namespace, name }: Omit<ObjectKey, 'section'>): string {
  return namespace === '' ? `${kind}/${name}` : `${kind}/${namespace}/${name}`;
}

/** `HTTPRoute/shop/cart@Gateway/infra/edge` → `HTTPRoute/shop/cart`. A route made from an Ingress gets the id of the Ingress. */
export function routeId(key: string): string {
  return key === '' ? '' : objectId(routeObjectOf(key));
}

/** Workers name a route by its key. */
export function withRouteId<T extends { readonly route?: string }>(named: T): T {
  return named.route === undefined ? named : { ...named, route: routeId(named.route) };
}

/** The inverse of {@link routeId}, for `[KIND/]NAMESPACE/NAME`. Undefined for other text. */
export function routeKeyPrefixes(text: string): readonly string[] | undefined {
  const [name, namespace, kind, ...excess] = text.split('/').reverse();
  if (!name || !namespace || excess.length > 0) return undefined;
  const ingress = `HTTPRoute/${namespace}/${routeNameOf(name, 0)}`;
  const prefixes = new Map<string, readonly string[]>([
    ...ROUTE_KINDS.map((one) => [one.toLowerCase(), [`${one}/${namespace}/${name}@`]] as const),
    ['ingress', [`${ingress}@`, `${ingress}:`]],
  ]);
  return kind === undefined ? [...prefixes.values()].flat() : prefixes.get(kind.toLowerCase());
}

/** `Service/shop/cart/80`, without the suffixes for protocol and settings. */
export function backendId(upstream: string): string {
  const name = backendNameOf(upstream);
  return name.startsWith('Service/') ? backendPortOf(name) : name;
}

/** `Gateway/infra/edge/https` → `Gateway infra/edge, listener https`. Other text is unchanged. */
export function listenerName(key: string): string {
  const { kind, namespace, name, section: listener } = parseObjectKey(key);
  if (listener === undefined || (kind !== 'Gateway' && kind !== 'ListenerSet')) return key;
  if (namespace === GATEWAY_NAMESPACE || shownName(name) !== name) return `IngressClass ${shownName(name)}`;
  return `${kind} ${namespace}/${name}, listener ${listener}`;
}

/** Where a control was written. A policy that was made of an Ingress's annotations has no object, and so no name. */
export function shownOrigin(key: string): ControlOrigin {
  const origin = originOf(key);
  return isImplied(parseNamespacedName(origin.policy)) ? { ...origin, policy: 'annotations' } : origin;
}
