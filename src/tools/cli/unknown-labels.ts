/** Files without a Namespace do not tell which listeners select it by its labels. */
import type { ClusterSnapshot } from '../../control-plane/apis/cluster-snapshot.js';
import { ROUTE_KINDS } from '../../control-plane/apis/gap-scope.js';
import { parentRefsOf } from '../../control-plane/apis/gateway/default-gateways.js';
import type { LabelSelector } from '../../control-plane/apis/label-selector.js';
import { isInvented } from '../../control-plane/files/derive.js';
import { DEFAULT_NAMESPACE } from '../../control-plane/files/read-object.js';

/** Kubernetes sets this label on every Namespace. */
const NAME_LABEL = 'kubernetes.io/metadata.name';

/** Whether the labels of a Namespace that the files lack decide if a parent admits a route or ListenerSet. */
export function dependsOnUnknownLabels(
  { kind, namespace, name }: Readonly<Record<'kind' | 'namespace' | 'name', string>>,
  cluster: ClusterSnapshot,
): boolean {
  if (!isInvented(cluster.Namespace.get(namespace))) return false;
  const key = `${namespace}/${name}`;
  if (kind === 'ListenerSet') {
    const ref = cluster.ListenerSet.get(key)?.spec.parentRef;
    const gateway = ref && cluster.Gateway.get(`${ref.namespace ?? namespace}/${ref.name}`);
    return readsLabels(namespace, gateway?.spec.allowedListeners?.namespaces);
  }
  const routeKind = ROUTE_KINDS.find((one) => one === kind);
  const route = routeKind && cluster[routeKind].get(key);
  return (route ? parentRefsOf(route, cluster.Gateway.values()) : []).some((ref) => {
    const parents = ref.kind === 'ListenerSet' ? cluster.ListenerSet : cluster.Gateway;
    return parents
      .get(`${ref.namespace ?? namespace}/${ref.name}`)
      ?.spec.listeners.filter((listener) => listener.name === (ref.sectionName ?? listener.name))
      .some(({ allowedRoutes }) => readsLabels(namespace, allowedRoutes.namespaces));
  });
}

/** Objects may be in `default` only because they state no namespace, so even its name is unknown. */
function readsLabels(
  namespace: string,
  allowed: { readonly from?: string; readonly selector?: LabelSelector } = {},
): boolean {
  const { matchLabels = {}, matchExpressions = [] } = allowed.selector ?? {};
  const keys = [...Object.keys(matchLabels), ...matchExpressions.map(({ key }) => key)];
  return (
    allowed.from === 'Selector' && keys.some((key) => key !== NAME_LABEL || namespace === DEFAULT_NAMESPACE)
  );
}

/** The namespaces that have such an object. */
export function namespacesWithUnknownLabels(cluster: ClusterSnapshot): readonly string[] {
  const objects = [...ROUTE_KINDS, 'ListenerSet' as const].flatMap((kind) =>
    [...cluster[kind].values()].map(({ metadata: { namespace, name } }) => ({ kind, namespace, name })),
  );
  const dependent = objects.filter((object) => dependsOnUnknownLabels(object, cluster));
  return [...new Set(dependent.map(({ namespace }) => namespace))];
}

export function unknownLabelsText(namespace: string): string {
  const role = namespace === DEFAULT_NAMESPACE ? ', which holds the objects without a namespace,' : '';
  return `Namespace ${namespace}${role} is not in these files, so its labels are unknown`;
}
