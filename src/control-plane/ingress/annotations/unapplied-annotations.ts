/** The annotations of other controllers on an Ingress that is served here. None of them is applied. */

import type { ForeignPolicy } from '../../apis/foreign-policy.js';
import {
  controllerOfAnnotation,
  effectOfAnnotation,
  isDenyList,
  isNamedLikeNginxGuard,
  OLD_NGINX_PREFIX,
} from '../../apis/ingress/foreign-annotations.js';
import { ingressOfRoute } from '../../apis/ingress/implied-names.js';
import { type Ingress, serviceNamesOf } from '../../apis/ingress/ingress.js';
import { keyOf, type KubernetesObject } from '../../apis/meta.js';
import { IGNORE_POLICIES, ignoredPoliciesOf } from '../../graph/policies/foreign/foreign-targets.js';
import type { ServedIngress } from '../served-ingress.js';
import { type IngressClaim, NGINX_CONTROLLER } from '../settings.js';
import type { Services } from '../tracked-objects.js';
import type { AnnotationProblem } from './annotation-reader.js';
import type { IngressFeatures } from './ingress-features.js';

/**
 * Lists all annotations of an object, with two exceptions: those named in `ignore-policies`, and deprecated
 * ones of ingress-nginx whose replacement is applied. Callers select those of other controllers.
 */
export function unappliedAnnotations(
  object: KubernetesObject,
  supportsNginx: boolean,
): readonly (readonly [key: string, value: string])[] {
  const { annotations = {} } = object.metadata;
  const ignored = ignoredPoliciesOf(object);
  return Object.entries(annotations).filter(
    ([key, value]) => !ignored.includes(key) && !(supportsNginx && isSuperseded(key, value, annotations)),
  );
}

/**
 * Whether a deprecated annotation has a replacement on this Ingress. For one that restricts access, the replacement
 * must restrict access too.
 */
function isSuperseded(key: string, value: string, annotations: Readonly<Record<string, string>>): boolean {
  const successor = key.startsWith(OLD_NGINX_PREFIX) ? annotations[`nginx.${key}`] : undefined;
  if (successor === undefined) return false;
  return effectOfAnnotation(key, value) !== 'guard' || isNamedLikeNginxGuard(key, successor);
}

/** Whether this annotation of another controller gets an Event, which reports that it is not applied. */
export function hasEvent(key: string, value: string, supportsNginx: boolean): boolean {
  const effect = effectOfAnnotation(key, value);
  if (!controllerOfAnnotation(key) || effect === 'irrelevant') return false;
  // With ingress-nginx support, only access restrictions and the old nginx prefix get an Event. Charts often carry
  // other controllers' annotations, which ingress-nginx ignores too.
  return effect === 'guard' || !supportsNginx || key.startsWith(OLD_NGINX_PREFIX);
}

/**
 * Lists the access annotations of other controllers, and reports their remaining annotations that get an Event.
 *
 * @example
 * // in:  alb.ingress.kubernetes.io/auth-type: oidc
 * // out: foreignGuards: [{ annotation: 'alb.ingress.kubernetes.io/auth-type' }]
 */
export function readForeignAnnotations(
  ingress: Ingress,
  supportsNginx: boolean,
): IngressFeatures | undefined {
  const foreignGuards: { readonly annotation: string }[] = [];
  const problems: AnnotationProblem[] = [];
  for (const [annotation, value] of unappliedAnnotations(ingress, supportsNginx)) {
    const controller = controllerOfAnnotation(annotation);
    if (!controller) continue;
    const effect = effectOfAnnotation(annotation, value);
    if (effect === 'guard') foreignGuards.push({ annotation });
    else if (hasEvent(annotation, value, supportsNginx))
      problems.push({
        annotation,
        type: 'unsupported',
        message: `is an annotation of ${controller.title}, and is not applied`,
        isGuard: false,
        ...(supportsNginx && { isInert: true }),
      });
  }
  if (foreignGuards.length + problems.length === 0) return undefined;
  return { problems, ...(foreignGuards.length > 0 && { foreignGuards }) };
}

/**
 * Whether ingress-nginx may have enforced an access annotation with the old prefix. That depends on its flag
 * `--annotations-prefix`, which the gateway cannot see.
 */
export function mayBeReadByNginx(key: string, value = ''): boolean {
  return key.startsWith(OLD_NGINX_PREFIX) && isNamedLikeNginxGuard(key, value);
}

/**
 * An access annotation that ingress-nginx ignores has never protected an Ingress of its class, so it only causes a
 * warning.
 */
function withoutInertGuards({ ingress, features }: ServedIngress): IngressFeatures {
  const { foreignGuards = [], problems = [] } = features;
  const inert = foreignGuards.filter(
    ({ annotation }) => !mayBeReadByNginx(annotation, ingress.metadata.annotations?.[annotation]),
  );
  const warnings = inert.map(({ annotation }): AnnotationProblem => ({
    annotation,
    type: 'unsupported',
    message: `is an annotation of another controller, and restricts nothing here, as in ingress-nginx. Remove it, or list it in ${IGNORE_POLICIES}`,
    isGuard: false,
    isInert: true,
  }));
  return {
    ...features,
    foreignGuards: foreignGuards.filter((guard) => !inert.includes(guard)),
    problems: [...problems, ...warnings],
  };
}

/**
 * Decides which access annotations of other controllers make an Ingress fail closed. If ingress-nginx has served it, these
 * are only the annotations that ingress-nginx may have read. Otherwise the former controller is unknown, so the
 * annotations of the Ingress's Services count too.
 */
export function withForeignRestrictions<
  Member extends IngressClaim & ServedIngress & { readonly wasServedByNginx: boolean },
>(members: readonly Member[], services: Services): readonly Member[] {
  return members.map((member) => {
    const { ingress, features } = member;
    if (member.wasServedByNginx)
      return features.foreignGuards ? { ...member, features: withoutInertGuards(member) } : member;
    // Files that lack the IngressClass leave its controller open, and a Service may be shared with another one.
    if (member.ingressClass?.spec.controller === NGINX_CONTROLLER) return member;
    const ignored = ignoredPoliciesOf(ingress);
    const ofServices = serviceNamesOf(ingress).flatMap((service) =>
      Object.entries(services.get(`${ingress.metadata.namespace}/${service}`)?.metadata.annotations ?? {})
        .filter(([key, value]) => effectOfAnnotation(key, value) === 'guard' && !ignored.includes(key))
        .map(([annotation]) => ({ annotation, service })),
    );
    const foreignGuards = [...(features.foreignGuards ?? []), ...ofServices];
    if (ofServices.length === 0) return member;
    return { ...member, features: { ...features, foreignGuards } };
  });
}

/**
 * Represents each access annotation of another controller as a foreign policy on the routes of its Ingress.
 * The routes then fail closed, as they do under the policies of other gateways.
 *
 * @example
 * // in:  Ingress web with alb.ingress.kubernetes.io/auth-type: oidc
 * // out: a foreign policy with restriction: 'allow-list', which targets the routes of web
 */
export function annotationPolicies(
  ingresses: readonly ServedIngress[],
  implied: Iterable<KubernetesObject>,
): readonly ForeignPolicy[] {
  const guarded = ingresses.filter(({ features }) => features.foreignGuards);
  if (guarded.length === 0) return [];
  const routes = Map.groupBy(
    [...implied].filter(({ kind }) => kind === 'HTTPRoute' || kind === 'TLSRoute'),
    ({ metadata: { namespace = '', name } }) => `${namespace}/${ingressOfRoute(name)?.name ?? ''}`,
  );
  return guarded.flatMap(({ ingress, features: { foreignGuards = [] } }) =>
    foreignGuards.map((guard): ForeignPolicy => ({
      apiVersion: ingress.apiVersion,
      kind: ingress.kind,
      metadata: { namespace: ingress.metadata.namespace, name: ingress.metadata.name },
      ...guard,
      targetRefs: (routes.get(keyOf(ingress)) ?? []).map(({ kind, metadata: { name } }) => ({ kind, name })),
      targetSelectors: [],
      restriction: isDenyList(guard.annotation) ? 'deny-list' : 'allow-list',
    })),
  );
}
