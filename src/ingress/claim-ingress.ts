import type { Ingress, IngressClass } from '../apis/ingress/index.js';
import type { IngressSettings } from './settings.js';

const LEGACY_ANNOTATION = 'kubernetes.io/ingress.class';
const DEFAULT_ANNOTATION = 'ingressclass.kubernetes.io/is-default-class';

/** The class of an Ingress that is ours. */
export interface IngressClaim {
  readonly className: string;
  /** Absent: the old annotation names a class that exists in the configuration alone. */
  readonly ingressClass?: IngressClass;
}

/** Undefined: another controller serves it. */
export function claimIngress(
  { metadata, spec }: Ingress,
  classes: ReadonlyMap<string, IngressClass>,
  settings: IngressSettings,
): IngressClaim | undefined {
  const legacy = metadata.annotations?.[LEGACY_ANNOTATION];
  // The annotation counts where both are given, as it does for the API server's own admission.
  const className = legacy ?? spec.ingressClassName ?? findDefault(classes);
  if (className === undefined) return undefined;
  if (settings.className !== undefined && className !== settings.className) return undefined;
  const ingressClass = classes.get(className);
  if (ingressClass)
    return settings.controllers.has(ingressClass.spec.controller) ? { className, ingressClass } : undefined;
  return legacy !== undefined && settings.className === legacy ? { className } : undefined;
}

/** Of several the first by name: the API server refuses new Ingresses then, and nothing is to change for old ones. */
function findDefault(classes: ReadonlyMap<string, IngressClass>): string | undefined {
  const [first] = [...classes.values()]
    .filter(({ metadata }) => metadata.annotations?.[DEFAULT_ANNOTATION] === 'true')
    .map(({ metadata }) => metadata.name)
    .sort();
  return first;
}
