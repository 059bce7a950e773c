import { absentObject, detailed } from '../../../../shared/causes/problem-message.js';
import { copiedSecretName } from '../../copied-secrets.js';
import { type AnnotationReader, GUARD } from '../annotation-reader.js';
import type { ReadingContext } from '../dialect.js';

const REFERENCE = /^(?:([a-z0-9-]{1,63})\/)?([a-z0-9][a-z0-9.-]{0,252})$/;

/**
 * The name by which a policy refers to the Secret of an annotation. For a Secret of another namespace, that is the name
 * of its copy.
 *
 * @example
 * // in:  auth-secret: other/users, with a ReferenceGrant in the namespace other
 * // out: 'ingress:other:users'
 */
export function readSecretName(
  annotations: AnnotationReader,
  annotation: string,
  context: ReadingContext,
): string | undefined {
  const reference = readReference(annotations, annotation, 'Secret', context);
  if (!reference) return undefined;
  return reference.namespace === context.namespace ? reference.name : copiedSecretName(reference);
}

/** The data of the ConfigMap that an annotation refers to. The Ingress fails closed if the ConfigMap is missing. */
export function readConfigMapData(
  annotations: AnnotationReader,
  annotation: string,
  context: ReadingContext,
): Readonly<Record<string, string>> | undefined {
  const reference = readReference(annotations, annotation, 'ConfigMap', context);
  if (!reference) return undefined;
  const key = `${reference.namespace}/${reference.name}`;
  const configMap = context.configMaps.get(key);
  if (!configMap)
    annotations.refuse(
      annotation,
      detailed(absentObject('ConfigMap', key), {
        location: 'refers to ',
        cause: `ConfigMap ${key}, which does not exist`,
      }),
      GUARD,
    );
  return configMap && (configMap.data ?? {});
}

/** `name` or `namespace/name`. Another namespace needs the operator's setting or a ReferenceGrant. */
function readReference(
  annotations: AnnotationReader,
  annotation: string,
  kind: 'Secret' | 'ConfigMap',
  context: ReadingContext,
): { readonly namespace: string; readonly name: string } | undefined {
  const text = annotations.matching(annotation, REFERENCE, 'object name', GUARD);
  const [, namespace = context.namespace, name] = REFERENCE.exec(text ?? '') ?? [];
  if (name === undefined) return undefined;
  if (namespace === context.namespace || context.mayReference({ kind, namespace, name }))
    return { namespace, name };
  annotations.refuse(
    annotation,
    `refers to ${kind} ${namespace}/${name} in another namespace: add a ReferenceGrant there for the Ingresses of ${context.namespace} (group networking.k8s.io), or set allow-cross-namespace-resources in the ingress-nginx ConfigMap`,
    GUARD,
  );
  return undefined;
}
