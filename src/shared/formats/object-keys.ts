/** The one parser of the strings that identify objects. Kubernetes names contain no `/`, `@` or `~`. */

export interface NamespacedName {
  /** `''` for a cluster-scoped object. */
  readonly namespace: string;
  readonly name: string;
}

export interface ObjectKey extends NamespacedName {
  readonly kind: string;
  /** The listener, rule or port, if the key names a part of the object. */
  readonly section: string | undefined;
}

/** Reads `namespace/name`, or `name`. */
export function parseNamespacedName(key: string): NamespacedName {
  const slash = key.indexOf('/');
  return { namespace: slash < 0 ? '' : key.slice(0, slash), name: key.slice(slash + 1) };
}

/**
 * Reads `Kind/namespace/name[/section]`, or `Kind/name`. The Gateway after the `@` of a route and the settings after the
 * `~` of an upstream are ignored.
 */
export function parseObjectKey(key: string): ObjectKey {
  const [object = ''] = key.split(/[@~]/, 1);
  const [kind = '', first = '', name, section] = object.split('/');
  return name === undefined
    ? { kind, namespace: '', name: first, section }
    : { kind, namespace: first, name, section };
}

/** Whether `Kind/namespace/name` is in a namespace. It allocates nothing, so it can run for each request. */
export function isInNamespace(key: string, namespace: string): boolean {
  const start = key.indexOf('/') + 1;
  return key.startsWith(namespace, start) && key[start + namespace.length] === '/';
}

/** Splits `HTTPRoute/shop/cart@Gateway/infra/edge` into two object keys. `gateway` is `''` if there is none. */
export function splitRouteKey(key: string): { readonly route: string; readonly gateway: string } {
  const [route = '', gateway = ''] = key.split('@');
  return { route, gateway };
}

/** `Gateway/infra/edge/https` → `Gateway/infra/edge` */
export function withoutSection(key: string): string {
  return key.split('/', 3).join('/');
}

/** `HTTPRoute/shop/cart` → `HTTPRoute shop/cart` */
export function describeObjectKey(key: string): string {
  return key.replace('/', ' ');
}

/** Begins the names of the objects that are generated for Ingresses. No object of a cluster can have such a name. */
export const INGRESS_MARK = 'ingress:';

/** The object that a user wrote for the route with this key. For `HTTPRoute/shop/ingress:cart:1`, that is the Ingress `cart`. */
export function routeObjectOf(key: string): Omit<ObjectKey, 'section'> {
  const { kind, namespace, name } = parseObjectKey(key);
  if (!name.startsWith(INGRESS_MARK)) return { kind, namespace, name };
  const [ingress = ''] = name.slice(INGRESS_MARK.length).split(':', 1);
  return { kind: 'Ingress', namespace, name: ingress };
}
