import { type Ingress, type IngressClass, LEGACY_CLASS_ANNOTATION } from '../apis/ingress/index.js';
import { defaultClassOf } from '../apis/ingress/ingress-class.js';
import type { IngressSettings } from './settings.js';

/** The class of an Ingress that this controller serves. */
export interface IngressClaim {
  readonly className: string;
  /** Absent if the legacy annotation names a class that exists only in the configuration file. */
  readonly ingressClass?: IngressClass;
}

/** Returns undefined for an Ingress of another controller. */
export function claimIngress(
  { metadata, spec }: Ingress,
  classes: ReadonlyMap<string, IngressClass>,
  settings: IngressSettings,
): IngressClaim | undefined {
  const legacy = metadata.annotations?.[LEGACY_CLASS_ANNOTATION];
  // The annotation wins over the field, as in the API server's admission.
  const className = legacy ?? spec.ingressClassName ?? defaultClassOf(classes);
  if (className === undefined) return undefined;
  if (settings.className !== undefined && className !== settings.className) return undefined;
  const ingressClass = classes.get(className);
  if (ingressClass)
    return settings.controllers.has(ingressClass.spec.controller) ? { className, ingressClass } : undefined;
  return legacy !== undefined && settings.className === legacy ? { className } : undefined;
}
