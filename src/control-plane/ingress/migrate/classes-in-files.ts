import type { ClusterSnapshot } from '../../apis/cluster-snapshot.js';
import { classNameOf, type IngressClass } from '../../apis/ingress/index.js';
import { NGINX_CONTROLLER } from '../settings.js';

const DEFAULT_ANNOTATION = 'ingressclass.kubernetes.io/is-default-class';
export const USUAL_CLASS = 'nginx';

/**
 * Adds the IngressClasses that Ingresses refer to but the input lacks, as an application's own manifests usually do. By
 * default, each counts as a class of ingress-nginx.
 */
export function withMissingClasses(
  cluster: ClusterSnapshot,
  controllerOf: (className: string) => string = () => NGINX_CONTROLLER,
): ClusterSnapshot {
  const classes = new Map(cluster.IngressClass);
  const hasDefault = [...classes.values()].some((one) => isDefaultClass(one));
  for (const ingress of cluster.Ingress.values()) {
    const named = classNameOf(ingress);
    if (named === undefined && hasDefault) continue;
    const name = named ?? USUAL_CLASS;
    if (named !== undefined && classes.has(name)) continue;
    classes.set(name, inventClass(name, classes.get(name), named === undefined, controllerOf(name)));
  }
  return { ...cluster, IngressClass: classes };
}

export function isDefaultClass(ingressClass: IngressClass | undefined): boolean {
  return ingressClass?.metadata.annotations?.[DEFAULT_ANNOTATION] === 'true';
}

/** Whether the files only name the class, so that its controller is a guess. */
export function isAssumed(ingressClass: IngressClass): boolean {
  return 'isAssumed' in ingressClass;
}

function inventClass(
  name: string,
  known: IngressClass | undefined,
  isDefault: boolean,
  controller: string,
): IngressClass {
  return {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'IngressClass',
    spec: known?.spec ?? { controller },
    ...((!known || isAssumed(known)) && { isAssumed: true }),
    metadata: {
      ...known?.metadata,
      name,
      ...(isDefault && { annotations: { ...known?.metadata.annotations, [DEFAULT_ANNOTATION]: 'true' } }),
    },
  };
}
