import type { Ingress } from '../../apis/ingress/ingress.js';
import {
  REQUIRED_POLICIES,
  resemblesRequiredPolicies,
} from '../../apis/ingress/required-policies-annotation.js';
import { defaultsFor } from '../nginx-defaults.js';
import { type AnnotationProblem, AnnotationReader } from './annotation-reader.js';
import {
  closedWhereUnguarded,
  mergeFeatures,
  withoutUncheckedTraffic,
  type IngressFeatures,
} from './ingress-features.js';
import { NGINX_DIALECT } from './nginx/nginx-dialect.js';
import { uncountedAnnotations } from './nginx/uncounted.js';
import { TRICKSTER_DIALECT } from './trickster/trickster-dialect.js';
import { readForeignAnnotations, unappliedAnnotations } from './unapplied-annotations.js';
import type { Dialect, ReadingContext } from './dialect.js';

const NONE: IngressFeatures = {};

/** Annotations whose value is the name of a ConfigMap. */
const OF_CONFIG_MAPS = ['custom-headers', 'auth-proxy-set-headers', 'fastcgi-params-configmap'].map(
  (name) => NGINX_DIALECT.prefix + name,
);

/** The `namespace/name` of each ConfigMap that the annotations of an Ingress refer to. */
export function configMapKeysOf({ metadata }: Ingress): readonly string[] {
  return OF_CONFIG_MAPS.flatMap((annotation) => {
    const name = metadata.annotations?.[annotation]?.trim() ?? '';
    return name === '' ? [] : [name.includes('/') ? name : `${metadata.namespace}/${name}`];
  });
}

/**
 * Reads the annotations of an Ingress. Those of ingress-nginx are applied only if `supportsNginx`.
 *
 * @example
 * // in:  nginx.ingress.kubernetes.io/whitelist-source-range: 10.0.0.0/8
 * // out: { traffic: { ipACL: { match: 'ordered', allow: ['10.0.0.0/8'] } } }, beside the defaults of ingress-nginx
 */
export function readFeatures(
  ingress: Ingress,
  supportsNginx: boolean,
  context: ReadingContext,
): IngressFeatures {
  const uncounted = supportsNginx ? NONE : uncountedAnnotations(ingress, NGINX_DIALECT.prefix);
  const own = new AnnotationReader(TRICKSTER_DIALECT.prefix, ingress.metadata.annotations);
  const misspelled = misspelledRequirements(ingress);
  own.ignore(...misspelled.map(({ annotation }) => annotation.replace(TRICKSTER_DIALECT.prefix, '')));
  const problems = context.classProblem ? [context.classProblem, ...misspelled] : misspelled;
  const foreign = readForeignAnnotations(ingress, supportsNginx);
  const parts = [
    ...(problems.length > 0 ? [{ problems }] : []),
    ...(supportsNginx ? readDialect(NGINX_DIALECT, nginxReader(ingress, context), ingress, context) : []),
    ...(own.isEmpty ? [] : readDialect(TRICKSTER_DIALECT, own, ingress, context)),
    ...(uncounted.problems ? [uncounted] : []),
    ...(foreign ? [foreign] : []),
  ];
  return parts.length === 0 ? NONE : closedWhereUnguarded(withoutUncheckedTraffic(mergeFeatures(parts)));
}

/** The author of a misspelled `required-policies` wants the Ingress closed without a policy, which is unknown. */
function misspelledRequirements(ingress: Ingress): readonly AnnotationProblem[] {
  if (ingress.metadata.annotations?.[REQUIRED_POLICIES] !== undefined) return [];
  return unappliedAnnotations(ingress, false)
    .filter(([key]) => resemblesRequiredPolicies(key))
    .map(([annotation]) => ({
      annotation,
      type: 'invalid',
      message: `is not an annotation that the gateway knows: rename it to ${REQUIRED_POLICIES}`,
      isGuard: true,
    }));
}

/** The keys of the ingress-nginx ConfigMap that no annotation reader requests. */
export function unreadSettings(context: ReadingContext): readonly string[] {
  const metadata = { namespace: context.namespace, name: 'probe' };
  const ingress: Ingress = { apiVersion: 'networking.k8s.io/v1', kind: 'Ingress', metadata, spec: {} };
  const annotations = nginxReader(ingress, context);
  readDialect(NGINX_DIALECT, annotations, ingress, context);
  return Object.keys(context.nginx?.values ?? {}).filter(
    (key) => !annotations.wasRead(key.replace(/^global-(?=auth-)/, '')),
  );
}

function nginxReader(ingress: Ingress, { nginx }: ReadingContext): AnnotationReader {
  const { prefix } = NGINX_DIALECT;
  return new AnnotationReader(
    prefix,
    ingress.metadata.annotations,
    nginx && defaultsFor(ingress, nginx, prefix),
  );
}

function readDialect(
  { readers }: Dialect,
  annotations: AnnotationReader,
  ingress: Ingress,
  context: ReadingContext,
): readonly IngressFeatures[] {
  return [
    ...readers.map((read) => read(annotations, context, ingress)),
    { problems: annotations.problems() },
  ];
}
