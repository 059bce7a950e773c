/** Finds the Services and ConfigMaps of the installation that has served an adopted class. */
import { sortedBy } from '../../shared/util/collections/collections.js';
import type { ConfigMap } from '../apis/core/config-map.js';
import { isSwitchedOff } from '../apis/ingress/foreign-annotations.js';
import { isNamedLikeNginx, isNginxConfigMap } from '../apis/ingress/former-controller.js';
import { type IngressClass, RELEASE_NAMESPACE } from '../apis/ingress/ingress-class.js';
import { keyOf, type KubernetesObject, type ObjectMeta } from '../apis/meta.js';
import { hasAccessRestriction } from '../snippets/directive-kinds.js';
import { type IngressSettings, isNginxController } from './settings.js';

const INSTANCE = 'app.kubernetes.io/instance';
const USUAL_NAMESPACE =
  /(?:^|-)(?:ingress|nginx|traefik|haproxy|kong|(?:project)?contour|apisix|pomerium)(?:-|$)|^kube-system$/;
const ACCESS_KEY =
  /^(?:(?:white|deny)list-source-range|block-(?:cidrs|user-agents|referers)|global-auth-url|enable-modsecurity)$/;

export type Adopted = Pick<IngressClass, 'metadata' | 'spec'>;

/** Whether a class of ingress-nginx gets no ConfigMap, or that of another release of ingress-nginx. */
export function lacksConfigMap(
  { metadata, spec: { controller } }: Adopted,
  configMaps: ReadonlyMap<string, ConfigMap>,
  settings: IngressSettings,
): boolean {
  if (!isNamedLikeNginx(controller)) return false;
  const { nginxConfigMap, nginxAnnotations } = settings;
  if (nginxConfigMap === undefined || !(nginxAnnotations || isNginxController(controller, settings)))
    return true;
  const named = configMaps.get(nginxConfigMap)?.metadata;
  return named !== undefined && isNginxConfigMap(named) && !mayShareRelease(metadata, named);
}

/** The first key that restricts access in a ConfigMap of the ingress-nginx that has served a class. */
export function restrictionOfClass(
  ingressClass: Adopted,
  configMaps: ReadonlyMap<string, ConfigMap>,
): { readonly annotation: string; readonly configMap: string } | undefined {
  for (const configMap of installedWith(ingressClass, configMaps)) {
    if (!isNginxConfigMap(configMap.metadata)) continue;
    const [annotation] = Object.entries(configMap.data ?? {}).find(restrictsAccess) ?? [];
    if (annotation !== undefined) return { annotation, configMap: keyOf(configMap) };
  }
  return undefined;
}

/**
 * The objects that may belong to the installation of a class. Any team can create objects with these labels, so they count
 * only in the namespace of the class's Helm release or, if that is unknown, in those that are usual for an Ingress controller.
 */
export function installedWith<T extends KubernetesObject>(
  { metadata }: Adopted,
  objects: ReadonlyMap<string, T>,
): readonly T[] {
  const home = metadata.annotations?.[RELEASE_NAMESPACE];
  const isNear = (namespace = ''): boolean =>
    home === undefined ? USUAL_NAMESPACE.test(namespace) : namespace === home;
  return sortedBy(objects.values(), keyOf).filter(
    (one) => isNear(one.metadata.namespace) && mayShareRelease(metadata, one.metadata),
  );
}

function mayShareRelease(a: Pick<ObjectMeta, 'labels'>, b: Pick<ObjectMeta, 'labels'>): boolean {
  const first = a.labels?.[INSTANCE];
  const second = b.labels?.[INSTANCE];
  return first === undefined || second === undefined || first === second;
}

function restrictsAccess([key, value]: readonly [string, string]): boolean {
  if (/^(?:http|server|location)-snippet$/.test(key)) return hasAccessRestriction(value);
  return ACCESS_KEY.test(key) && !isSwitchedOff(key, value.trim());
}
