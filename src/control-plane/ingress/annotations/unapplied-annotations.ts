/** The annotations of other controllers on an Ingress that is served here. None of them is applied. */

import type { ForeignPolicy } from '../../apis/foreign-policy.js';
import {
  controllerOfAnnotation,
  effectOfAnnotation,
  isDenyList,
  OLD_NGINX_PREFIX,
} from '../../apis/ingress/foreign-annotations.js';
import { ingressOfRoute } from '../../apis/ingress/implied-names.js';
import type { Ingress } from '../../apis/ingress/ingress.js';
import { keyOf, type KubernetesObject } from '../../apis/meta.js';
import { ignoredPoliciesOf } from '../../graph/policies/foreign/foreign-targets.js';
import { groupBy } from '../../../shared/util/collections/collections.js';
import type { ServedIngress } from '../served-ingress.js';
import type { AnnotationProblem } from './annotation-reader.js';
import type { IngressFeatures } from './ingress-features.js';

/** Leaves out what the owner has acknowledged, and an old annotation of ingress-nginx whose successor is applied. */
export function unappliedAnnotations(
  object: KubernetesObject,
  supportsNginx: boolean,
): readonly (readonly [key: string, value: string])[] {
  const { annotations = {} } = object.metadata;
  const ignored = ignoredPoliciesOf(object);
  return Object.entries(annotations).filter(
    ([key]) =>
      !ignored.includes(key) &&
      !(supportsNginx && key.startsWith(OLD_NGINX_PREFIX) && `nginx.${key}` in annotations),
  );
}

export function readForeignAnnotations(
  ingress: Ingress,
  supportsNginx: boolean,
): IngressFeatures | undefined {
  const foreignGuards: string[] = [];
  const problems: AnnotationProblem[] = [];
  for (const [annotation, value] of unappliedAnnotations(ingress, supportsNginx)) {
    const controller = controllerOfAnnotation(annotation);
    if (!controller) continue;
    const effect = effectOfAnnotation(annotation, value);
    if (effect === 'guard') foreignGuards.push(annotation);
    // Charts often have the annotations of several controllers, and ingress-nginx has ignored the others too.
    else if (effect !== 'irrelevant' && (!supportsNginx || annotation.startsWith(OLD_NGINX_PREFIX)))
      problems.push({
        annotation,
        type: 'unsupported',
        message: `is an annotation of ${controller.title}, and is not applied`,
        isGuard: false,
      });
  }
  if (foreignGuards.length + problems.length === 0) return undefined;
  return { problems, ...(foreignGuards.length > 0 && { foreignGuards }) };
}

/** Each access annotation as a policy on the routes of its Ingress, which then fail closed like those of other gateways. */
export function annotationPolicies(
  ingresses: readonly ServedIngress[],
  implied: Iterable<KubernetesObject>,
): readonly ForeignPolicy[] {
  const guarded = ingresses.filter(({ features }) => features.foreignGuards);
  if (guarded.length === 0) return [];
  const routes = groupBy(
    [...implied].filter(({ kind }) => kind === 'HTTPRoute' || kind === 'TLSRoute'),
    ({ metadata: { namespace = '', name } }) => `${namespace}/${ingressOfRoute(name)?.name ?? ''}`,
  );
  return guarded.flatMap(({ ingress, features: { foreignGuards = [] } }) =>
    foreignGuards.map((annotation): ForeignPolicy => ({
      apiVersion: ingress.apiVersion,
      kind: ingress.kind,
      metadata: { namespace: ingress.metadata.namespace, name: ingress.metadata.name },
      annotation,
      targetRefs: (routes.get(keyOf(ingress)) ?? []).map(({ kind, metadata: { name } }) => ({ kind, name })),
      targetSelectors: [],
      restriction: isDenyList(annotation) ? 'deny-list' : 'allow-list',
    })),
  );
}
